package io.ibid.server.admission;

import java.util.concurrent.CountDownLatch;

/**
 * Limits a flood of short statements to its client's share. The schedulers of Java and of the operating system serve
 * threads, not clients, so a client with 200 connections would get 200 times the share of a client with one.
 *
 * <p>Only a few statements at a time may be in transit from a connection's thread to a worker, and the others wait in a
 * {@link FairQueue}. That handoff passes through both schedulers, so it slows down as their queues grow, and the
 * backlog collects here instead. No statement holds a permit while it runs, so neither a slow statement nor a slow disk
 * delays the others. The share of connections bounds the queue. Thread-safe.
 */
final class StartQueue {
    private final FairQueue<Permit> waiting = new FairQueue<>();
    private int free;

    StartQueue(int permits) {
        this.free = permits;
    }

    /** Waits for a permit. Any thread may close the permit, and closing it twice does no harm. */
    Lease await(Client client) throws InterruptedException {
        Permit permit = new Permit(client);
        synchronized (this) {
            if (free > 0) {
                free--;
                return permit;
            }
            waiting.add(client, permit);
        }
        try {
            permit.granted.await();
            return permit;
        } catch (InterruptedException e) {
            permit.close();
            throw e;
        }
    }

    private final class Permit implements Lease {
        private final Client client;
        private final CountDownLatch granted = new CountDownLatch(1);
        private boolean isClosed;

        Permit(Client client) {
            this.client = client;
        }

        @Override
        public void close() {
            Permit next;
            synchronized (StartQueue.this) {
                boolean wasHeld = !isClosed && !waiting.remove(client, this);
                isClosed = true;
                if (!wasHeld) {
                    return;
                }
                next = waiting.poll(any -> true);
                if (next == null) {
                    free++;
                    return;
                }
            }
            next.granted.countDown();
        }
    }
}
