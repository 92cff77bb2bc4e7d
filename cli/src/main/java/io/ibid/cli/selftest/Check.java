package io.ibid.cli.selftest;

import io.ibid.transfer.message.CommandFailure;
import java.util.Locale;

/** What the self-test checks, with the remedy for a failure. */
enum Check {
    FSYNC("Keep databases on a local disk that is writable and has free space."),
    RENAMES("Exclude the folder from virus scanners, indexers and cloud sync, or choose a local disk."),
    OPEN("Choose another folder, or the other store with the variable IBID_STORE."),
    LOCKS("Keep databases on a local disk. Without locks, as on some network drives, two processes damage a database."),
    KILLS("Keep no database on this disk until the cause is known, and report this output."),
    SYNC("Let Java listen and connect on 127.0.0.1 in the firewall."),
    ENCRYPTION("Exclude the folder from virus scanners, and check the free space and that this Java has AES."),
    CLEANUP("Delete the folder yourself. Another program, such as a virus scanner, may hold its files.");

    private final String remedy;

    Check(String remedy) {
        this.remedy = remedy;
    }

    /** Fails the running check unless the condition holds. */
    static void require(boolean condition, String fault) {
        if (!condition) {
            throw CommandFailure.failure(fault);
        }
    }

    String remedy() {
        return remedy;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
