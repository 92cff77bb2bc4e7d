package io.ibid.runtime.login;

/** How a user leaves the device. Either way, nobody is logged in afterwards. */
public enum Departure {
    /** Erases the user's remembered login too, so that only the provider lets the user return. */
    LOGOUT,
    /** Keeps the user's remembered login. */
    LOCK
}
