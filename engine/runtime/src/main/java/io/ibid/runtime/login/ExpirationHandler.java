package io.ibid.runtime.login;

import java.time.Duration;

/** The application's handler that is called to log in. Its methods are called on the loop, and do not block. */
public interface ExpirationHandler {
    /**
     * Calls the application.
     *
     * @param left the remaining lifetime of the present login; zero if nobody is logged in
     * @param done must run on the loop when the application has completed
     * @return an action that abandons the call, because its time is over or sync has stopped
     */
    Runnable call(Duration left, Runnable done);

    /** Returns the handler's name in the log. */
    String name();

    /**
     * Returns what the handler's language calls the result that the handler must complete, such as "promise".
     */
    String resultName();

    /** Returns the client that has registered the handler, where a database has several. */
    default String client() {
        return "";
    }
}
