package io.ibid.cluster.archive;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.peer.runtime.backup.BackupSource;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The descriptor of consecutive writes that one run has archived. A generation begins with a base, or continues the
 * segments of another one, or both. Only that run writes its objects, so no server overwrites another's.
 *
 * @param id the time of its creation and a random number
 * @param lineage its run, and the position at which that and each ancestor has branched from its parent. In format 1, a
 *     generation is a run of its own, whose parent {@link Format1Ancestry} infers
 * @param timeline the store id of the server's main database, which a restore or a copy of the folder changes
 * @param previous the generation that has the segments up to {@code start}; empty after a gap
 * @param start the state before its first write
 * @param end a state that its segments reach. They may reach further, unless it is closed
 * @param hasBase whether a base of the state {@code start} is complete
 * @param isClosed whether its run has closed the database, with all writes archived
 * @param retentionUs the retention of the server that wrote it
 * @param keys the database's key files, by name
 */
record Generation(
        String id,
        Lineage lineage,
        String timeline,
        String previous,
        Bound start,
        Bound end,
        boolean hasBase,
        boolean isClosed,
        long retentionUs,
        SortedMap<String, byte[]> keys) {
    static final String ID_PATTERN = "\\d{16}-[0-9a-f]{8}";

    /** A {@link Stamp}, with the {@linkplain ArchiveClock uptime} at which the store had its position. */
    record Bound(Position position, long timeUs, long uptimeUs, long monotonicMs) {
        Bound(Position position, long timeUs, long uptimeUs) {
            this(position, timeUs, uptimeUs, Stamp.NO_READING);
        }

        long write() {
            return position.write();
        }

        Stamp stamp() {
            return new Stamp(position, timeUs, monotonicMs);
        }
    }

    static long createdUs(String id) {
        return Long.parseLong(id.substring(0, id.indexOf('-')));
    }

    long createdUs() {
        return createdUs(id);
    }

    String run() {
        return lineage.run();
    }

    /** Returns the run that has made a write. After a kill or a restore, a generation begins with those of earlier runs. */
    String runOf(long write) {
        return lineage.at(write - 1).run();
    }

    boolean isFormat1() {
        return run().equals(id);
    }

    RunTree.State stateAt(Position position) {
        return new RunTree.State(run(), position);
    }

    Generation updated(Bound newEnd, boolean isBaseComplete, boolean isLast, SortedMap<String, byte[]> newKeys) {
        return new Generation(
                id, lineage, timeline, previous, start, newEnd, isBaseComplete, isLast, retentionUs, newKeys);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter()
                .text(timeline)
                .text(previous)
                .varint(start.write())
                .fixed64(start.timeUs())
                .varint(end.write())
                .fixed64(end.timeUs())
                .u8(hasBase ? 1 : 0)
                .varint(retentionUs)
                .varint(keys.size());
        keys.forEach((name, content) -> out.text(name).blob(content));
        start.position().writeTo(out).varint(start.uptimeUs()).fixed64(start.monotonicMs());
        end.position().writeTo(out).varint(end.uptimeUs()).fixed64(end.monotonicMs());
        return lineage.writeTo(out).u8(isClosed ? 1 : 0).toByteArray();
    }

    static Generation decode(String id, byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        String timeline = in.text();
        String previous = in.text();
        Bound start = new Bound(Position.ofFormat1(in.varint()), in.fixed64(), 0);
        Bound end = new Bound(Position.ofFormat1(in.varint()), in.fixed64(), 0);
        boolean hasBase = in.u8() == 1;
        long retentionUs = in.varint();
        SortedMap<String, byte[]> keys = readKeys(in);
        Lineage lineage = Lineage.rootedIn(id);
        boolean isClosed = false;
        if (in.remaining() > 0) {
            start = new Bound(Position.read(in), start.timeUs(), in.varint(), in.fixed64());
            end = new Bound(Position.read(in), end.timeUs(), in.varint(), in.fixed64());
            lineage = Lineage.read(in);
            isClosed = in.u8() == 1;
        }
        in.expectEnd();
        return new Generation(id, lineage, timeline, previous, start, end, hasBase, isClosed, retentionUs, keys);
    }

    private static SortedMap<String, byte[]> readKeys(ByteReader in) {
        SortedMap<String, byte[]> keys = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            String name = in.text();
            if (!BackupSource.AUTH_FILE.matcher(name).matches()) {
                throw new MalformedException(name + " is not the name of a key file");
            }
            keys.put(name, in.blob());
        }
        return keys;
    }
}
