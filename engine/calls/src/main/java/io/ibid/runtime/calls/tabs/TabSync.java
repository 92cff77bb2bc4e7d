package io.ibid.runtime.calls.tabs;

import io.ibid.core.env.Timers;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.AuthCalls;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncLifecycle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps sync active while any page has started it. A logout or lock stops it for all pages, and {@linkplain LastLogout voids}
 * the earlier calls that a frozen page sends again. Loop only.
 */
public final class TabSync {
    private final SyncLifecycle sync;
    private final LastLogout lastLogout;
    private final Timers timers;
    private final QueuedSaves saves;

    /** The start of each client that syncs. */
    private final Map<String, Call> starts = new LinkedHashMap<>();

    /** The watch {@code page.logouts} of each client. */
    private final Map<String, Call> watches = new LinkedHashMap<>();

    public TabSync(SyncLifecycle sync, LastLogout lastLogout, Timers timers) {
        this.sync = sync;
        this.lastLogout = lastLogout;
        this.timers = timers;
        this.saves = new QueuedSaves(timers);
    }

    /** The engine's calls must be registered already. */
    public void register(Calls calls) {
        calls.register("page.logouts", this::watchLogouts);
        calls.register("page.saving", saves::watch);
        calls.intercept("sync.start", this::start);
        calls.intercept("sync.stop", this::stop);
        calls.onDisconnect(this::onDisconnect);
        if (sync.server() != null) {
            calls.intercept("auth.login", this::logIn);
            calls.intercept("auth.logout", this::logOut);
            calls.intercept("auth.lock", this::logOut);
            calls.intercept("auth.remember", this::failIfVoided);
            calls.intercept("auth.switchTo", this::failIfVoided);
            for (String method : List.of("auth.login", "auth.logout", "auth.lock", "auth.switchTo")) {
                calls.intercept(method, saves::afterSaves);
            }
            for (String method : List.of("auth.remember", "sync.start", "sync.stop")) {
                calls.intercept(method, saves::inOrder);
            }
        }
    }

    private void watchLogouts(Call watch) {
        watches.put(watch.client(), watch);
        watch.onCancel(() -> watches.remove(watch.client(), watch));
        report(watch.client(), null);
    }

    /** @param stopped the client's start that the last logout has ended; null if there is none */
    private void report(String client, @Nullable Call stopped) {
        Call watch = watches.get(client);
        if (watch != null) {
            watch.emit(Value.Struct.EMPTY
                    .with("logoutMs", Value.of(lastLogout.logoutMs()))
                    .with("stoppedSinceMs", stopped == null ? Value.NULL : Value.of(stopped.integer("sinceMs", 0))));
        }
    }

    private void start(Call request, Runnable next) {
        if (lastLogout.isVoided(request)) {
            report(request.client(), request);
            request.reply(Value.NULL);
            return;
        }
        long delayMs = lastLogout.startDelayMs(request);
        starts.put(request.client(), request);
        if (delayMs == 0) {
            next.run();
        } else {
            timers.after(delayMs, () -> startUnlessStopped(request, next));
        }
    }

    private void startUnlessStopped(Call request, Runnable next) {
        if (!request.equals(starts.get(request.client()))) {
            request.reply(Value.NULL);
            return;
        }
        try {
            next.run();
        } catch (RuntimeException invalid) {
            request.fail(invalid);
        }
    }

    private void stop(Call request, Runnable next) {
        starts.remove(request.client());
        if (starts.isEmpty()) {
            next.run();
        } else {
            request.reply(Value.NULL);
        }
    }

    private void onDisconnect(String client) {
        if (starts.remove(client) != null && starts.isEmpty()) {
            sync.stop(SetterOrder.logFailure("Stopping sync after its last tab"));
        }
    }

    private void logIn(Call request, Runnable next) {
        if (lastLogout.isVoided(request)) {
            request.reply(
                    AuthCalls.outcome(null, LoginOutcome.Failed.discarded().error()));
        } else {
            next.run();
        }
    }

    private void failIfVoided(Call request, Runnable next) {
        if (lastLogout.isVoided(request)) {
            request.fail(LoginOutcome.Failed.discarded().error());
        } else {
            next.run();
        }
    }

    private void logOut(Call request, Runnable next) {
        if (lastLogout.hasRun(request)) {
            request.reply(Value.NULL);
            return;
        }
        lastLogout.onLogout(request);
        watches.keySet().forEach(client -> report(client, starts.get(client)));
        starts.clear();
        next.run();
        sync.order().whenIdle(lastLogout::saveLogout);
    }
}
