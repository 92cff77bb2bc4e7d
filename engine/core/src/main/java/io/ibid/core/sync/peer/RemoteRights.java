package io.ibid.core.sync.peer;

import io.ibid.core.auth.Permissions;
import java.util.function.Supplier;

/** The permissions of a remote peer whose login has sets, as they change during a session. Any thread may read them. */
public final class RemoteRights {
    /** Changes only on the loop, so it is constant while a message is built. */
    private volatile Permissions present;

    /** Changes only on the loop, and is never more than {@link #present}. */
    private volatile Permissions served;

    /** Changes only under the write lock, so it is constant while a unit is decided. */
    private volatile Permissions atHead;

    private volatile Supplier<Permissions> credential;

    public RemoteRights(Permissions initial) {
        this.credential = () -> initial;
        this.present = initial;
        this.served = initial;
        this.atHead = initial;
    }

    /** Returns the permissions at the newest published commit. */
    public Permissions present() {
        return present;
    }

    /** Returns the part of the {@link #present} permissions by which the lanes send. A gain joins it a little later. */
    public Permissions served() {
        return served;
    }

    /** Returns the permissions for the unit that is being decided. */
    public Permissions atHead() {
        return atHead;
    }

    /** Returns the permissions as a credential states them, which is a bounded text. */
    public Permissions credential() {
        return credential.get();
    }

    /** @param next is called only for the status, since filling the rules takes time */
    public void setCredential(Supplier<Permissions> next) {
        credential = next;
    }

    public void setPresent(Permissions next) {
        present = next;
    }

    public void setServed(Permissions next) {
        served = next;
    }

    public void setAtHead(Permissions next) {
        atHead = next;
    }
}
