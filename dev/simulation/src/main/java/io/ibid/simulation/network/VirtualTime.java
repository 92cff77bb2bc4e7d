package io.ibid.simulation.network;

import java.util.PriorityQueue;

/**
 * The one queue that everything in a simulated run happens in: by time, and at one time in the order in which it was
 * planned. Time passes only by taking the next event, so a minute costs nothing in which nothing happens. One thread.
 */
public final class VirtualTime {
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private long nowUs;
    private long planned;
    private long done;

    private record Event(long atUs, long order, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atUs, other.atUs);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    public long nowUs() {
        return nowUs;
    }

    /** Events that have happened. */
    public long done() {
        return done;
    }

    public void after(long delayUs, Runnable task) {
        if (delayUs < 0) {
            throw new IllegalArgumentException("an event cannot be " + delayUs + " us ahead");
        }
        planned++;
        queue.add(new Event(nowUs + delayUs, planned, task));
    }

    /** Lets everything happen that is planned up to this moment, and moves to it. */
    public void runUntil(long untilUs) {
        for (Event next = queue.peek(); next != null && next.atUs() <= untilUs; next = queue.peek()) {
            step();
        }
        nowUs = Math.max(nowUs, untilUs);
    }

    /** Lets the next event happen. An event may call this to wait for later ones. */
    public void step() {
        Event next = queue.remove();
        nowUs = next.atUs();
        done++;
        next.task().run();
    }
}
