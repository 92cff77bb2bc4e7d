package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BUDGET_WAIT_MS;

import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.ParseLimitException;
import io.ibid.core.value.Value;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.Rejection;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Parses one body within its client's share of {@link Resource#PARSED_MEMORY}.
 *
 * <p>Parsers that waited for memory in the middle of their bodies could deadlock. So a parser that gets no more memory
 * drops its values, waits for twice as much as it had, and starts again.
 */
final class BodyParser implements ParseBudget.Pool {
    private final FairShare.Claim claim;
    private final Supplier<Rejection> noMemory;

    /** The bytes that the claim holds beyond what the budget has requested. */
    private long spareBytes;

    BodyParser(FairShare.Claim claim, Supplier<Rejection> noMemory) {
        this.claim = claim;
        this.noMemory = noMemory;
    }

    /** See {@link ClientShare#parse}. */
    ParsedBody parse(Format format, byte[] body) {
        try {
            return parseWithRetries(format, body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw noMemory.get();
        } catch (RuntimeException | Error e) {
            claim.close();
            throw e;
        }
    }

    private ParsedBody parseWithRetries(Format format, byte[] body) throws InterruptedException {
        long limitBytes = claim.loneAmount();
        long waitMs = HTTP_BODY_BUDGET_WAIT_MS.value();
        while (true) {
            ParseBudget budget = new ParseBudget("the body", limitBytes, ParseBudget.UNPOOLED_BYTES, this);
            try {
                Value value = format.parse(body, budget);
                budget.refund(0);
                release(spareBytes);
                return new ParsedBody(value, claim::close);
            } catch (ParseLimitException e) {
                if (!e.isTemporary()) {
                    throw tooLarge(e);
                }
            }
            long doubled = 2 * Math.max(claim.held(), ParseBudget.UNPOOLED_BYTES);
            claim.close();
            spareBytes = Math.min(limitBytes, Math.max(doubled, body.length));
            long startedNs = System.nanoTime();
            if (!claim.awaitGrowth(spareBytes, waitMs)) {
                throw noMemory.get();
            }
            waitMs -= TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs);
        }
    }

    private static Rejection tooLarge(ParseLimitException cause) {
        return new Failure(
                        413,
                        "http/body-too-large",
                        cause.getMessage() + "; send fewer values in one request, or raise the server's heap (-Xmx)")
                .rejection();
    }

    @Override
    public boolean tryReserve(long bytes) {
        if (bytes > spareBytes && !claim.tryGrow(bytes - spareBytes)) {
            return false;
        }
        spareBytes = Math.max(0, spareBytes - bytes);
        return true;
    }

    @Override
    public void release(long bytes) {
        if (bytes > 0) {
            claim.shrink(bytes);
        }
    }
}
