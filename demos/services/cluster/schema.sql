-- The tables of the counters. Effect's cluster creates its own tables when a runner starts.

-- The log of all changes. `token` is a fencing token: it grows by 1 whenever a runner takes over the counter.
CREATE TABLE changes (id serial PRIMARY KEY, counter text NOT NULL, value int NOT NULL, runner text NOT NULL, token int NOT NULL);

-- The current token of each counter. Only the fence `locked-row` uses this table.
CREATE TABLE tokens (counter text PRIMARY KEY, token int NOT NULL);
