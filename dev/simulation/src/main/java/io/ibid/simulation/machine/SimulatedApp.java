package io.ibid.simulation.machine;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.runtime.login.ExpirationHandler;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The app of a shop's device, which logs in through the runtime's {@link Logins} as an SDK does. It repeats a login
 * that fails, and after a restart it repeats the login or logout that a crash has interrupted. The app and the file of
 * its logins outlive the device's processes. Its login service is independent of the server and the network, so users
 * also change while sync is cut off. One thread.
 */
public final class SimulatedApp implements App {
    private static final long RETRY_MS = 100;

    private final SplittableRandom random;
    private final Consumer<Grant> onLogin;
    private final UnaryOperator<Grant> renewal;
    private final SimulatedLoginFile file;
    private final boolean hasPinPad;

    /** The login that the user has asked for last; null after a logout. */
    private @Nullable Grant wanted;

    /** The last login of the user whom the present one has replaced; null if there is none, or a switch to it has begun. */
    private @Nullable Grant former;

    /** Null while the device has no process. */
    private @Nullable Running running;

    /**
     * @param onLogin gets each grant that the device begins to use, also a kept one after a restart
     * @param renewal returns the grant that replaces one whose lifetime is half over
     */
    public SimulatedApp(
            SplittableRandom random, boolean hasPinPad, Consumer<Grant> onLogin, UnaryOperator<Grant> renewal) {
        this.hasPinPad = hasPinPad;
        this.random = random;
        this.file = new SimulatedLoginFile(random);
        this.onLogin = onLogin;
        this.renewal = renewal;
    }

    /** Begins a login that yields this grant, in place of any login in flight. */
    public void logIn(Grant grant) {
        wanted = grant;
        if (running != null) {
            running.reconcile();
        }
    }

    /** Begins a switch to the former user by a PIN, and returns true, if the device remembers that user's login. */
    public boolean trySwitchBack() {
        Running process = running;
        Grant next = former;
        if (process == null || next == null || !isSettled() || !process.trySwitchTo(next)) {
            return false;
        }
        wanted = next;
        former = null;
        return true;
    }

    public void logOut() {
        wanted = null;
        if (running != null) {
            running.reconcile();
        }
    }

    /** Returns whether the device runs, and uses the login that was asked for last. */
    public boolean isSettled() {
        return running != null && Objects.equals(running.present, wanted);
    }

    @Override
    public LoginHost loginHost(String peerKey, Timers timers, Offload offload) {
        return new SimulatedLoginService(
                        timers,
                        random,
                        request -> new SimulatedLoginService.IssuedLogin(
                                SimulatedLoginService.decode(request.get("token")), /* hasSets= */ false, null))
                .host(peerKey, file, offload);
    }

    @Override
    public void onStarted(Logins logins, Timers timers, Consumer<@Nullable Grant> onChanged) {
        Running started = new Running(logins, timers);
        running = started;
        logins.whenChanged(() -> started.onChanged(onChanged));
        logins.handlers(SERVER).add(started);
        started.reconcile();
        logins.setDialled(List.of(SERVER.toString()));
    }

    @Override
    public void onDied() {
        running = null;
    }

    /** The app during one process. */
    private final class Running implements ExpirationHandler {
        private final Logins logins;
        private final Timers timers;
        private final SimulatedPinPad pinPad;
        private @Nullable Grant present;
        private Runnable discardAttempt = () -> {};
        private Timers.Timer retry = () -> {};

        Running(Logins logins, Timers timers) {
            this.logins = logins;
            this.timers = timers;
            this.pinPad = new SimulatedPinPad(logins);
        }

        boolean trySwitchTo(Grant next) {
            return pinPad.trySwitchTo(next.userId(), () -> timers.after(0, this::reconcile));
        }

        void onChanged(Consumer<@Nullable Grant> listener) {
            ServerLogin login = logins.view().identifying();
            Grant before = present;
            present = login == null
                    ? null
                    : Objects.requireNonNull(login.certified()).grant();
            listener.accept(present);
            if (present != null && !present.equals(before)) {
                String user = present.userId();
                former = before == null || before.userId().equals(user) ? former : before;
                onLogin.accept(present);
                if (hasPinPad) {
                    timers.after(0, () -> pinPad.remember(user));
                }
            }
        }

        /** Logs in or out, unless the device uses the wanted login already. */
        void reconcile() {
            discardAttempt.run();
            retry.cancel();
            if (wanted == null && present != null) {
                logins.logOut(SERVER, () -> {});
            } else if (wanted != null && !wanted.equals(present)) {
                Grant asked = wanted;
                discardAttempt = logins.logIn(SERVER, SimulatedLoginService.secretFor(asked), null, outcome -> {
                    if (outcome instanceof LoginOutcome.Failed && asked.equals(wanted)) {
                        retry = timers.after(RETRY_MS, this::reconcile);
                    }
                });
            }
        }

        /** Ignores every other call, so that some logins expire. */
        @Override
        public Runnable call(Duration left, Runnable done) {
            if (present != null && present.equals(wanted) && random.nextBoolean()) {
                logIn(renewal.apply(present));
            }
            done.run();
            return () -> {};
        }

        @Override
        public String name() {
            return "of the simulated app";
        }

        @Override
        public String resultName() {
            return "call";
        }
    }
}
