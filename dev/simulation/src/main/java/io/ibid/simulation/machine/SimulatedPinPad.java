package io.ibid.simulation.machine;

import io.ibid.runtime.login.Logins;

/** Lets the users of one process switch without a server. All have the same PIN. One thread. */
public final class SimulatedPinPad {
    private static final String PIN = "1234";

    private final Logins logins;

    /** The runtime takes one such operation at a time. */
    private boolean isBusy;

    public SimulatedPinPad(Logins logins) {
        this.logins = logins;
    }

    /** The other devices' users always log in at the server. */
    public static boolean isOn(SimulatedPeer device) {
        return device.number() % 2 == 1;
    }

    /** Tries to remember the login of this user, who must be the present one. */
    public void remember(String user) {
        if (!isBusy && !logins.rememberedUsers(App.SERVER).contains(user)) {
            isBusy = true;
            logins.remember(App.SERVER, PIN, user, failure -> isBusy = false);
        }
    }

    /**
     * Begins a switch, and returns true, if the device remembers the user. A switch cannot be cancelled.
     *
     * @param done runs when it has succeeded or failed
     */
    public boolean trySwitchTo(String user, Runnable done) {
        if (isBusy || !logins.rememberedUsers(App.SERVER).contains(user)) {
            return false;
        }
        isBusy = true;
        logins.switchTo(App.SERVER, user, PIN, failure -> {
            isBusy = false;
            done.run();
        });
        return true;
    }
}
