package io.ibid.simulation.network;

import java.util.PriorityQueue;

/**
 * The event queue of a run. Events run in the order of their times, and at equal times in the order in which they were
 * scheduled. Time advances only from one event to the next, so idle time costs nothing. One thread.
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

    /** Returns the number of events that have run. */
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

    /** Runs all events that are scheduled up to this time, and advances the clock to it. */
    public void runUntil(long untilUs) {
        for (Event next = queue.peek(); next != null && next.atUs() <= untilUs; next = queue.peek()) {
            step();
        }
        nowUs = Math.max(nowUs, untilUs);
    }

    /** Runs the next event. An event may call this to wait for later ones. */
    public void step() {
        Event next = queue.remove();
        nowUs = next.atUs();
        done++;
        next.task().run();
    }
}
