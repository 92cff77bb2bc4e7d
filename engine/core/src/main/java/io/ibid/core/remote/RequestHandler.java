package io.ibid.core.remote;

import io.ibid.core.auth.Grant;
import io.ibid.core.error.ErrorCode;
import java.util.function.Consumer;

/** Runs the statements of remote queries. Loop only. */
public interface RequestHandler {

    /** The handler of a peer that cannot run statements. */
    RequestHandler REJECT_ALL = (request, requester, done) -> {
        done.accept(new RemoteResponse.Failed(
                ErrorCode.QUERY_UNSUPPORTED.text(), "this device does not run remote queries"));
        return () -> {};
    };

    /**
     * Starts to run the statement, off the loop.
     *
     * @param done called on the loop, once unless the request is cancelled; possibly within this call
     * @return an action that cancels the request, and does nothing once the request is done
     */
    Runnable start(RemoteRequest request, Grant requester, Consumer<RemoteResponse> done);
}
