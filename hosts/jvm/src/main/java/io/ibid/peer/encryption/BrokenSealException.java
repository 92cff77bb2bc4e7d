package io.ibid.peer.encryption;

import java.io.IOException;

/** Thrown when encrypted bytes fail authentication, because they are not those that were written. */
public final class BrokenSealException extends IOException {
    private static final long serialVersionUID = 1L;

    BrokenSealException(String what) {
        super(what + " is damaged or was altered");
    }
}
