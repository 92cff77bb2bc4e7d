package io.ibid.bridge;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a client has not taken yet, in order. Its users bound it by {@link #heldBytes}. It allocates
 * nothing, so a call whose slot exists gets its last message even if the heap is full. Thread-safe.
 */
final class Mailbox {
    private static final int SLOT_BYTES = 48;

    /** The place of one message. A slot may be used again. */
    static final class Slot {
        /** Null unless the slot is in the mailbox. */
        private byte @Nullable [] message;

        private @Nullable Slot next;
        private volatile boolean wasTaken;

        /** Returns whether the client has taken a message from this slot. */
        boolean wasTaken() {
            return wasTaken;
        }
    }

    private @Nullable Slot first;
    private @Nullable Slot last;
    private boolean isClosed;
    private volatile long heldBytes;
    private final AtomicLong totalBytes;

    /** @param totalBytes a sum that includes the bytes of this mailbox */
    Mailbox(AtomicLong totalBytes) {
        this.totalBytes = totalBytes;
    }

    /** Appends a message. If the slot's former message has not been taken, the new one takes its place instead. */
    synchronized void put(Slot slot, byte[] message) {
        if (isClosed) {
            return;
        }
        byte[] replaced = slot.message;
        slot.message = message;
        count(message.length + (replaced == null ? SLOT_BYTES : -replaced.length));
        if (replaced == null) {
            if (last == null) {
                first = slot;
            } else {
                last.next = slot;
            }
            last = slot;
            notify();
        }
    }

    /**
     * Returns the next message, {@link Message#PENDING} or {@link Message#CLOSED}. A negative timeout means no time
     * limit.
     */
    synchronized byte[] take(int timeoutMs) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        try {
            while (first == null && !isClosed) {
                long leftNs = timeoutMs < 0 ? Long.MAX_VALUE : deadlineNs - System.nanoTime();
                if (leftNs <= 0) {
                    return Message.PENDING;
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            }
        } catch (InterruptedException e) { // only the application's own Java code can interrupt its thread
            return Message.PENDING;
        }
        if (first == null) {
            return Message.CLOSED;
        }
        first.wasTaken = true;
        return remove(first);
    }

    private byte[] remove(Slot slot) {
        byte[] message = slot.message;
        if (message == null) {
            throw new AssertionError("a slot in the mailbox has no message");
        }
        first = slot.next;
        if (first == null) {
            last = null;
        }
        slot.message = null;
        slot.next = null;
        count(-message.length - SLOT_BYTES);
        return message;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock, and read without it
    private void count(int change) {
        heldBytes += change;
        totalBytes.addAndGet(change);
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Discards the queued messages, and all messages that arrive later. */
    synchronized void close() {
        isClosed = true;
        while (first != null) {
            remove(first);
        }
        notifyAll();
    }
}
