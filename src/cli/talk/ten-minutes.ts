/** The built-in 10-minute talk. It shows the cluster, a lost order, one failure and its fix in each of its 5 systems, the code of one flaw, a slow region, and a search. */
export const tenMinutes = `
title Snowglobe | How 5 distributed systems fail, and what fixes them # Every slide is a live, deterministic simulation.

section Cluster | A shop runs in 3 regions, one in each row. An order such as o7 moves from left to right: DNS picks a region, a hash ring picks a shard, a log (WAL) stores it, and a queue feeds it to the views. What happens when a region fails? # An order passes through 5 systems, in 3 regions.
run cluster/region-lost      # Rows are regions, columns are the next 5 sections, and o7 is an order.

section Invariants | An invariant is a rule that must hold in every run. Ours is that no confirmed order is lost, and the top right corner shows its verdict. Does it hold if shards confirm orders before they copy them? # The last run kept this rule.
run cluster/lost-order       # Follow the order in brackets, and watch the corner when it is lost.

section Replication | Why was that order lost, and which fix survives a crash? We look at one shard alone. # A primary copies its log to 2 replicas.
async-replication predict    # Let the audience vote, and press the most popular answer.
async-replication watch      # The writes survive the crash on n1's disk, but not the failover.
async-replication verify     # Waiting for all 3 nodes is safe, but 1 crash then stops every write.
explain replication ack=local # Raft waits for the commit. The variant waits only for its own disk.
async-replication summary    # Ask how many disks have their last order.

section Consistent hashing | How much data moves when you add a server? # One machine no longer holds all keys.
consistent-hashing predict   # The obvious way to place a key is its hash modulo the number of shards.
consistent-hashing watch     # Most keys move between the old shards. In a cache, each is a miss.
consistent-hashing predict 2 # Let the audience point at a place on the ring for s4.
consistent-hashing watch 2   # Few keys move, but s1 still has over half of them.
consistent-hashing predict 3 # Many small arcs average out.
consistent-hashing watch 3   # Every shard gives a little, and only to s4.
consistent-hashing summary   # Compare the first run with the last one.

section Queues | Does each job run exactly once?         # A broker hands jobs to workers.
duplicate-delivery predict   # Ask who has been promised exactly-once delivery.
duplicate-delivery watch     # The broker cannot distinguish a lost ack from a lost job.
duplicate-delivery summary   # Delivery still repeats. Only the effect happens once.

section CQRS | In command query responsibility segregation, commands append events to a log, and queries read views. Does a view agree with its log? # A projection builds each view.
projections predict          # This is the queue's problem again, but in a read model.
projections watch            # Each duplicate raises a total, and nothing corrects it.
projections summary          # The checkpoint and the view change in one write.

section GeoDNS | How long does failover to another region take? # DNS sends each user to the nearest region.
dns-failover predict         # DNS failover is often described as instant.
dns-failover watch           # First the probes must fail, and then the caches must expire.
dns-failover summary         # The outage is the detection time plus the rest of the TTL.

section Grey failure | When a region died, no order failed. What if it is only slow? The invariants allow an order to fail here, because its customer gets an error and no confirmation. # Back to the whole cluster, with every fix in place.
run cluster/slow-region      # A dead region is replaced. A slow one keeps its job.

section Testing | Can a property-based test find our lost order? It tries random orders and outages until the invariant is violated, and then shrinks that run. # So far, a person has chosen every fault.
shake cluster/first-minute   # Random runs find a lost order, and shrinking keeps only its cause.

title Your turn | Break these systems yourself: run npm start in a clone of Snowglobe. # Each of the five systems has a lesson.
`
