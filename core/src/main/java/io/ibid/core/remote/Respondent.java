package io.ibid.core.remote;

import io.ibid.core.error.ErrorCode;
import java.util.function.Consumer;

/** Runs the statements that a server asks for. Loop only. */
public interface Respondent {

    /** That of a peer which has nothing to run statements with. */
    Respondent NOBODY = (question, done) -> {
        done.accept(new Reply.Refused(ErrorCode.QUERY_UNSUPPORTED.text(), "this device does not run remote queries"));
        return () -> {};
    };

    /**
     * Begins to answer, beside the loop.
     *
     * @param done called on the loop, once; perhaps within this call
     * @return cancels it; without effect when it is done
     */
    Runnable begin(Question question, Consumer<Reply> done);
}
