package io.ibid.core.query;

import static io.ibid.core.error.ErrorCode.QUERY_UNSUPPORTED;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import java.util.List;

/**
 * {@code SYNC CONTEXT (PEERS WHERE condition) SELECT ...}: a statement for other devices. The condition filters the
 * rows of {@value #PEERS}. Both parts take the same arguments. Immutable.
 *
 * @param peers selects the {@code peerKeyString} of the devices to query
 * @param remoteStatement the statement that those devices run: a SELECT, possibly with EXPLAIN or PROFILE, or an
 *     EXECUTE FUNCTION
 */
public record RemoteQuery(Statement peers, Statement remoteStatement) {
    /** The {@code system:} collection of the peers that can be queried. */
    public static final String PEERS = "peers";

    /** The field that identifies a row of that collection. */
    public static final String PEER_KEY = "peerKeyString";

    /**
     * Parses and plans both parts, so that an error is reported before any device is queried.
     *
     * @throws QueryException as {@link Statement#prepare}, and {@code query/unsupported} for any other statement
     */
    public static RemoteQuery prepare(String text, StatementOptions options) {
        if (!(Parser.parse(text) instanceof Command.RemoteQuery remote)) {
            throw QueryException.at(
                    QUERY_UNSUPPORTED,
                    "a remote query must have the form SYNC CONTEXT (PEERS WHERE condition) SELECT",
                    text,
                    0);
        }
        Parser.rejectSubqueries(remote.peers(), text);
        int at = remote.at();
        Command.FromTerm from =
                new Command.FromTerm(at, new Command.CollectionReference(at, "system", PEERS, null), null, List.of());
        Command.Select peers = new Command.Select(
                at,
                null,
                false,
                List.of(new Command.Projection.Everything(at)),
                from,
                List.of(),
                remote.peers(),
                null,
                null,
                Command.Range.ALL);
        return new RemoteQuery(
                Statement.of(text, StatementOptions.FLEXIBLE, peers), remoteStatement(text, options, remote));
    }

    private static Statement remoteStatement(String text, StatementOptions options, Command.RemoteQuery remote) {
        try {
            // The device applies its own schema.
            return Statement.prepare(text.substring(remote.command().at()), options.withSchema(DeclaredSchema.NONE));
        } catch (QueryException refused) {
            // Planning it as part of the whole string fails in the same way, with the error's position in that string.
            Statement.of(text, options, remote.command());
            throw refused;
        }
    }
}
