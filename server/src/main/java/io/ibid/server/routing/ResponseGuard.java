package io.ibid.server.routing;

/** Has the last word before a response begins; see {@link Exchange#guardResponse}. */
public interface ResponseGuard {
    /** @throws Refusal which is sent in place of the response with this status */
    void check(int status);
}
