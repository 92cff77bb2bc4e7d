package io.ibid.bridge;

/**
 * The memory that the clients of the library may take.
 *
 * @param requestBytes bounds one request, both as bytes and as values. It also bounds the requests that are being
 *     decoded or waited for, together with the unfinished results
 * @param queueBytes a queue whose calls and untaken messages hold more is full
 * @param watchBytes bounds the watches of all queues, with the last results of the observers
 * @param queues bounds the open queues
 */
record Limits(int requestBytes, long queueBytes, long watchBytes, long queues) {
    /** A call or a queue that holds at most this many bytes never fails because of other calls or queues. */
    static final int SMALL_BYTES = 64 << 10;

    private static final int HEAP_BYTES_PER_QUEUE = 8 << 10;

    static Limits ofHeap(long heapBytes) {
        return new Limits(
                (int) Math.min(heapBytes / 4, 1 << 30), heapBytes / 8, heapBytes / 4, heapBytes / HEAP_BYTES_PER_QUEUE);
    }
}
