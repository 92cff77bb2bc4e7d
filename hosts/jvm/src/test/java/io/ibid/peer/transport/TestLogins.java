package io.ibid.peer.transport;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.StoreId;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.runtime.login.LoginStore;
import io.ibid.runtime.login.LoginTarget;
import io.ibid.runtime.login.Logins;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Gives logins to a transport that has no database. */
final class TestLogins implements LoginStore, LoginTarget, Timers {
    private final Executor loop;
    private final String keptJson;
    private final Consumer<Login> onLogin;

    private TestLogins(Executor loop, String keptJson, Consumer<Login> onLogin) {
        this.loop = loop;
        this.keptJson = keptJson;
        this.onLogin = onLogin;
    }

    /** @param onLogin stands for the database, and gets each login on the loop */
    static void attach(Transport transport, Executor loop, String keptJson, Consumer<Login> onLogin) {
        TestLogins parts = new TestLogins(loop, keptJson, onLogin);
        transport.useLogins(new Logins(
                "shop", transport.loginHost(parts), parts, new SystemClock(), parts, new SecureRandomness(), loop));
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, loop).execute(() -> {
            if (!isCancelled.get()) {
                task.run();
            }
        });
        return () -> isCancelled.set(true);
    }

    @Override
    public byte[] read() {
        return keptJson.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void write(byte[] content) {}

    @Override
    public void delete() {}

    @Override
    public void setLogin(Login login, Runnable applied, Consumer<IbidException> failed) {
        onLogin.accept(login);
        applied.run();
    }

    @Override
    public boolean isRevoked(Grant grant) {
        return false;
    }

    @Override
    public StoreId storeId() {
        return new StoreId(1, 2);
    }

    @Override
    public String revocationsDigest() {
        return "";
    }

    @Override
    public void addRevocations(List<byte[]> encodings, PeerKey authority, Runnable done) {
        done.run();
    }
}
