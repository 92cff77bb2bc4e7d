package io.ibid.peer.runtime.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.core.revocation.Revocations;
import io.ibid.peer.transport.login.RevocationStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/** Hands the revocations of a login to the database's loop. */
record DatabaseRevocations(Revocations revocations, Executor loop) implements RevocationStore {
    @Override
    public String digest() {
        return revocations.digestText();
    }

    @Override
    public Future<?> add(List<byte[]> encodings, PeerKey authority) {
        CompletableFuture<Boolean> stored = new CompletableFuture<>();
        loop.execute(() -> revocations.addFromLogin(encodings, authority, () -> stored.complete(true)));
        return stored;
    }
}
