package io.ibid.core.mesh;

import io.ibid.core.auth.Rights;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the end of a presence record: a table of rights, and the number of an entry for the owner and for each
 * connection. Stateless.
 */
final class RightsCodec {

    private RightsCodec() {}

    /** Writes the rights, unless the mesh has no logins. Omits the neighbors whose rights do not fit into the table. */
    static void write(ByteWriter out, PeerDetails details, List<Connection> connections) {
        List<Rights> table = new ArrayList<>();
        addIfRoom(table, details.rights());
        connections.forEach(connection -> addIfRoom(table, connection.rights()));
        if (!table.isEmpty()) {
            out.varint(table.size());
            table.forEach(rights -> rights.encode(out));
            out.varint(table.indexOf(details.rights()) + 1);
            connections.forEach(connection -> out.varint(table.indexOf(connection.rights()) + 1));
        }
    }

    private static void addIfRoom(List<Rights> table, @Nullable Rights rights) {
        if (rights != null && !table.contains(rights) && !TransportThreshold.RECORD_RIGHTS.isReachedBy(table.size())) {
            table.add(rights);
        }
    }

    /**
     * Returns the record with the rights that follow in its bytes. Malformed rights are left out, and are no fault of
     * the session: a neighbor of an earlier version forwards them unread.
     */
    static PeerRecord read(ByteReader in, PeerRecord record) {
        PeerDetails details = record.details();
        if (details == null || in.remaining() == 0) {
            return record;
        }
        try {
            List<Rights> table = new ArrayList<>();
            for (int left = in.varint(TransportThreshold.RECORD_RIGHTS.intValue()); left > 0; left--) {
                table.add(Rights.decode(in));
            }
            PeerDetails withRights = details.withRights(entry(in, table));
            List<Connection> connections = new ArrayList<>();
            record.connections().forEach(connection -> connections.add(connection.withRights(entry(in, table))));
            return new PeerRecord(
                    record.owner(),
                    record.version(),
                    record.description(),
                    record.hasServer(),
                    connections,
                    withRights);
        } catch (MalformedException malformed) {
            return record;
        }
    }

    private static @Nullable Rights entry(ByteReader in, List<Rights> table) {
        int number = in.varint(table.size());
        return number == 0 ? null : table.get(number - 1);
    }
}
