package io.ibid.server.routing;

/** Can replace a response just before it begins; see {@link Exchange#guardResponse}. */
public interface ResponseGuard {
    /**
     * Checks a response with this status.
     *
     * @throws Rejection which is sent in place of the response
     */
    void check(int status);
}
