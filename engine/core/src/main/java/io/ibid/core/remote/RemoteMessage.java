package io.ibid.core.remote;

/** The messages of the channel. The requester numbers its requests, and uses each number once per link. */
sealed interface RemoteMessage {
    long number();

    record Ask(long number, RemoteRequest request) implements RemoteMessage {}

    /** The requester no longer waits for the response. */
    record Cancel(long number) implements RemoteMessage {}

    /** A piece of a response's body, in order. */
    record Part(long number, boolean isLast, byte[] bytes) implements RemoteMessage {}

    record Refuse(long number, RemoteResponse.Failed response) implements RemoteMessage {}
}
