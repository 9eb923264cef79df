CREATE TABLE books (id int PRIMARY KEY, price int NOT NULL, version int NOT NULL DEFAULT 1);
CREATE TABLE orders (id text PRIMARY KEY, book int NOT NULL REFERENCES books, price int NOT NULL, charge text);
-- The orders whose job may not be in the queue yet.
CREATE TABLE outbox (order_id text PRIMARY KEY REFERENCES orders);

INSERT INTO books (id, price) VALUES (1, 20);
