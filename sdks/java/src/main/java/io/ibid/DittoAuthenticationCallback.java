package io.ibid;

/** Handles logins in the style of version 4. {@link DittoAuthenticator#setExpirationHandler} replaces it. */
public interface DittoAuthenticationCallback {

    /** Called when a login is needed before sync can continue. */
    void onAuthenticationRequired(DittoAuthenticator authenticator);

    /** Called when the login is about to expire. */
    void onAuthenticationExpiringSoon(DittoAuthenticator authenticator, long secondsRemaining);

    /** Called when {@link DittoAuthenticator#getStatus} has changed. */
    default void onAuthenticationStatusDidChange(DittoAuthenticator authenticator) {}
}
