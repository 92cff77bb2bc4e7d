package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.runtime.login.ExpirationHandler;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.simulation.machine.App;
import io.ibid.simulation.machine.Fleet;
import io.ibid.simulation.machine.SimulatedLoginFile;
import io.ibid.simulation.machine.SimulatedLoginService;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.SimulatedPinPad;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The app on a device. It has no code for sharing: it logs its user in, and does so again whenever the expiration
 * handler is called. As in an SDK, a dial to the server waits for a login, and the runtime exchanges tokens. One thread.
 */
final class TeamApp implements App {
    private static final long RETRY_MS = 500;

    private final SimulatedPeer device;
    private final TeamServer server;
    private final Fleet fleet;
    private final SplittableRandom random;
    private final SimulatedLoginFile file;

    private final TeamSubscriptions subscriptions;

    /** The user who has logged in last, or is about to. */
    private String user;

    private boolean wantsLogout;

    /** Whether a login had taken effect in the present store before the last logout. */
    private boolean hasHadUser;

    /** Null while the device has no process. */
    private @Nullable Running running;

    TeamApp(SimulatedPeer device, String user, TeamServer server, Fleet fleet, SplittableRandom random) {

        this.device = device;
        this.user = user;
        this.server = server;
        this.fleet = fleet;
        this.random = random;
        this.subscriptions = new TeamSubscriptions(device, random.split());
        this.file = new SimulatedLoginFile(random);
    }

    SimulatedPeer device() {
        return device;
    }

    TeamSubscriptions subscriptions() {
        return subscriptions;
    }

    /** Requires a {@link #login}. The app repeats the logout if a restart brings the login back. */
    void logOut() {
        fleet.trace(device.address(), "log out", user);
        wantsLogout = true;
        hasHadUser = true;
        Objects.requireNonNull(running).logOut();
    }

    /** Returns whether the device runs, and is between a logout and the next login. */
    boolean isLoggedOut() {
        return wantsLogout && hasHadUser && running != null && running.present == null;
    }

    void endLogout(String next) {
        if (wantsLogout) {
            logIn(next);
        }
    }

    void onRestored() {
        hasHadUser = false;
        server.continuityOf(device).reset();
    }

    /** Begins a login, which is repeated until it succeeds. */
    void logIn(String next) {
        fleet.trace(device.address(), "log in", next);
        user = next;
        wantsLogout = false;
        if (running != null) {
            running.logIn();
        }
    }

    /** Begins a switch by a PIN, and returns true, if the device remembers the user. A login follows if the switch fails. */
    boolean trySwitchTo(String next) {
        if (running == null || !running.hasUser() || wantsLogout || next.equals(user) || !running.trySwitchTo(next)) {
            return false;
        }
        fleet.trace(device.address(), "switch", next);
        server.authors().onSwitchedOffline(device.address());
        user = next;
        return true;
    }

    /** Returns the user's last login, even a rejected one; null while the device is down or changes its user. */
    @Nullable
    Grant login() {
        SimulatedPeer.Process process = device.process();
        return running != null && running.hasUser() && process != null && process.hasAppliedUser()
                ? running.present
                : null;
    }

    @Override
    public LoginHost loginHost(String peerKey, Timers timers, Offload offload) {
        return new SimulatedLoginService(
                        timers,
                        random,
                        (request, done) ->
                                server.respond(device, request, login -> timers.after(0, () -> done.accept(login))))
                .host(peerKey, file, offload);
    }

    @Override
    public void onStarted(Logins logins, Timers timers, Consumer<@Nullable Grant> onChanged) {
        Running started = new Running(logins, timers);
        running = started;
        logins.whenChanged(() -> started.onChanged(onChanged));
        logins.handlers(SERVER).add(started);
        started.catchUpWithUser();
        logins.setDialled(List.of(SERVER.toString()));
    }

    @Override
    public void onDied() {
        running = null;
    }

    @Override
    public boolean showsTokenTo(String address) {
        return address.equals(server.address());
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

        boolean trySwitchTo(String next) {
            return pinPad.trySwitchTo(next, () -> timers.after(0, this::catchUpWithUser));
        }

        /** The user may have asked for something else during a switch, or while the device was down. */
        private void catchUpWithUser() {
            if (wantsLogout) {
                logOut();
            } else if (!hasUser()) {
                logIn();
            }
        }

        boolean hasUser() {
            return present != null && present.userId().equals(user);
        }

        void onChanged(Consumer<@Nullable Grant> listener) {
            ServerLogin login = logins.view().identifying();
            Grant before = present;
            present = login == null
                    ? null
                    : Objects.requireNonNull(login.certified()).grant();
            listener.accept(present);
            server.continuityOf(device).onLogin(present == null ? null : present.userId());
            if (present != null && !present.equals(before)) {
                fleet.trace(device.address(), "logged in", present.userId() + " " + present.permissions());
                fleet.network().renewed(device.address());
                if (SimulatedPinPad.isOn(device)) {
                    String entered = present.userId();
                    timers.after(0, () -> pinPad.remember(entered));
                }
            } else if (present == null && before != null) {
                fleet.network().died(device.address(), /* notifiesPeers= */ true); // a transport closes its links
            }
        }

        void logOut() {
            discardAttempt.run();
            retry.cancel();
            logins.logOut(SERVER, () -> {});
        }

        void logIn() {
            logIn(() -> {});
        }

        private void logIn(Runnable done) {
            if (wantsLogout) {
                done.run();
                return;
            }
            discardAttempt.run();
            retry.cancel();
            discardAttempt = logins.logIn(SERVER, new Logins.Secret("team", user), null, outcome -> {
                if (!hasUser()) {
                    retry.cancel();
                    retry = timers.after(RETRY_MS, this::logIn);
                }
                done.run();
            });
        }

        @Override
        public Runnable call(Duration left, Runnable done) {
            logIn(done);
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
