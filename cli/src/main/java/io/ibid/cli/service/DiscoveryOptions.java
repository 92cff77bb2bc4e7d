package io.ibid.cli.service;

import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.Installation;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The options of {@code peer} for finding other peers on the local network and by Bluetooth. */
final class DiscoveryOptions {
    private static final long MAX_SYNC_GROUP = 0xFFFF_FFFFL;

    @Option(
            names = "--lan",
            description =
                    "Find the peers of this database on the local network by mDNS, and sync with them. Needs --shared-key or a login.")
    private boolean lan;

    @Option(
            names = "--bluetooth",
            description =
                    "Find the peers of this database by Bluetooth LE, and sync with them. Needs Linux with BlueZ, and --shared-key or a login.")
    private boolean bluetooth;

    @Option(
            names = "--sync-group",
            paramLabel = "N",
            description =
                    "Connect only to discovered peers of this group, 0 to 4294967295. --connect ignores it. Default: 0.")
    private long syncGroup;

    boolean isEnabled() {
        return lan || bluetooth;
    }

    /**
     * Checks the options before anything is opened, and returns a function that applies them to the open database.
     *
     * @param canAuthenticate whether the peer has a shared key, or a server to log in to
     */
    Consumer<SyncControl> check(boolean canAuthenticate, PrintWriter err) {
        if (syncGroup < 0 || syncGroup > MAX_SYNC_GROUP) {
            throw CommandFailure.usage("--sync-group must be from 0 to " + MAX_SYNC_GROUP + ", not " + syncGroup);
        }
        if (isEnabled() && !canAuthenticate) {
            Console.warning(
                    err,
                    (lan ? "--lan" : "--bluetooth") + " finds no peers without a credential. Create a key with "
                            + Installation.CURRENT.program()
                            + " keygen FILE and give every peer --shared-key FILE, or log in with --connect URL --login"
                            + " PROVIDER:TOKEN");
        }
        return sync -> {
            sync.configureLan(lan ? LanMode.MDNS : LanMode.LISTED_PEERS, syncGroup);
            sync.setRadioEnabled(RadioKind.BLUETOOTH, bluetooth);
        };
    }
}
