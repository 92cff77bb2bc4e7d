package io.ibid.server.forward;

import io.helidon.webserver.CloseConnectionException;
import io.ibid.core.error.IbidException;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.ResponseGuard;

/**
 * Runs one request on the leader, and withholds its response until a {@link Barrier} has shown that this server still
 * leads. It also keeps the end of a term from being reported as another error. Confined to the connection's thread.
 */
final class Fence implements ResponseGuard {
    /**
     * The status of a timeout, after which a statement may have written: a {@code CREATE INDEX} that times out has
     * committed its definition.
     */
    private static final int TIMEOUT = 408;

    private final Exchange exchange;
    private final RouteKind kind;
    private final Term term;
    private final long mark;

    Fence(Exchange exchange, RouteKind kind, Term term) {
        this.exchange = exchange;
        this.kind = kind;
        this.term = term;
        this.mark = term.barrier().mark();
    }

    /** Runs the handler. Returns false without running it if the term is being released. */
    boolean tryRun(Runnable handler) {
        if (kind == RouteKind.STREAM) {
            run(handler);
            return true;
        }
        if (!term.requests().tryEnter()) {
            return false;
        }
        try {
            run(handler);
            return true;
        } finally {
            term.requests().exit();
        }
    }

    private void run(Runnable handler) {
        exchange.serveFrom(term.database());
        if (kind == RouteKind.STATEMENT) {
            term.database().open().cluster().checkAvailable();
        } else {
            awaitBarrier(mark, false);
        }
        exchange.guardResponse(this);
        handler.run();
    }

    @Override
    public void check(int status) {
        HostedDatabase database = term.database();
        // A released database has discarded its keys.
        boolean isCausedByRelease = (status == 401 || status == 403) && database.isReleased();
        if (status == 503 || isCausedByRelease) {
            if (mayHaveWritten()) {
                throw Failure.outcomeUnknown(
                                "the request was interrupted on the leader of the database " + database.id())
                        .rejection();
            }
            if (database.isReleased()) {
                throw Failure.unavailable("the leader of the database " + database.id() + " has changed")
                        .rejection();
            }
            if (isMultiStep()) {
                awaitBarrier(term.barrier().mark(), true);
            }
        } else if (status < 500 && kind == RouteKind.STATEMENT) {
            // An error, such as a duplicate id, may depend on writes of other requests that the log has yet to confirm.
            awaitBarrier(status < 400 ? mark : term.barrier().mark(), status < 400 || status == TIMEOUT);
        }
    }

    /**
     * Returns whether a failed request may have written. A closing database fails even the commits that are already in
     * the log, and an import may fail between two commits.
     */
    private boolean mayHaveWritten() {
        if (kind == RouteKind.IMPORT) {
            return exchange.mayHaveCommitted();
        }
        HostedDatabase database = term.database();
        return (database.open().isClosed() && RouteKind.mayWrite(exchange)) || (database.isReleased() && isMultiStep());
    }

    /**
     * Returns whether the end of a term can fail the handler after it has committed, as when an upload checks its key
     * once more.
     */
    private boolean isMultiStep() {
        return (kind == RouteKind.UPLOAD || kind == RouteKind.OTHER) && RouteKind.mayWrite(exchange);
    }

    private void awaitBarrier(long from, boolean hasRun) {
        try {
            term.barrier().await(from);
        } catch (IbidException e) {
            throw (hasRun && RouteKind.mayWrite(exchange)
                            ? Failure.outcomeUnknown(String.valueOf(e.getMessage()))
                            : Failure.of(e, Deadline.ofRequest()))
                    .rejection();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloseConnectionException("the server is stopping", e);
        }
    }
}
