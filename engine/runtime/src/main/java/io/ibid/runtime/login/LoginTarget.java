package io.ibid.runtime.login;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.StoreId;
import java.util.List;
import java.util.function.Consumer;

/** The part of a database that logins change. Loop only. */
public interface LoginTarget {
    /** See {@link Database#setLogin(Login, Runnable, Consumer)}. */
    void setLogin(Login login, Runnable applied, Consumer<IbidException> failed);

    /** Returns the id from which, with the peer key, the server derives the author of this device's changes. */
    StoreId storeId();

    /** Returns the digest of the stored revocations, so that a server which has the same ones sends none. */
    String revocationsDigest();

    /** Returns whether this device knows a revocation of this grant of its own. Any thread. */
    boolean isRevoked(Grant grant);

    /** Stores those of the encoded revocations that the authority has signed, and then runs {@code done}. */
    void addRevocations(List<byte[]> encodings, PeerKey authority, Runnable done);

    static LoginTarget of(Database database, PeerKey device) {
        return new LoginTarget() {
            @Override
            public void setLogin(Login login, Runnable applied, Consumer<IbidException> failed) {
                database.setLogin(login, applied, failed);
            }

            @Override
            public StoreId storeId() {
                return database.store().storeId();
            }

            @Override
            public String revocationsDigest() {
                return database.revocations().digestText();
            }

            @Override
            public boolean isRevoked(Grant grant) {
                return database.revocations().find(device, grant) != null;
            }

            @Override
            public void addRevocations(List<byte[]> encodings, PeerKey authority, Runnable done) {
                database.revocations().addFromLogin(encodings, authority, done);
            }
        };
    }
}
