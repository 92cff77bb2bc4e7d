package io.ibid.web.disk;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.web.disk.Inode.FlushFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Any number of named files within three files of the host. OPFS creates, opens and deletes files only asynchronously,
 * and cannot make a name durable. Here these operations are synchronous, and opening takes three handles however much
 * is stored.
 *
 * <p>Contents lie in {@link Pages}, and the {@link Catalog} lists the pages of each name. Two rules make a power cut
 * safe:
 *
 * <ol>
 *   <li>Pages are flushed before the catalog lists them.
 *   <li>A page is reused only after the catalog has durably stopped listing it.
 * </ol>
 *
 * Overwriting a file, as the journal does for a commit, leaves the catalog alone and so takes a single flush.
 *
 * <p>A damaged volume opens with the files that it can still name, and with zeros for missing pages. It notes that
 * durably before it repairs anything, and the salvage of the store then finds out what is lost.
 */
final class Volume {
    private static final int DELETED = 0;
    private static final int PRESENT = 1;

    private static final String DAMAGE = "damage/";

    /** The name of the file that collects the pages without a known owner, after damage to the catalog. */
    static final String ORPHANS = "orphans";

    final String path;
    final Pages pages;
    private final Catalog catalog;
    private final Generation generation;
    private final Runnable onRelease;
    private final Map<String, Inode> named = new LinkedHashMap<>();
    private final Set<Inode> inodes = new LinkedHashSet<>();
    private final Set<Inode> unflushed = new LinkedHashSet<>();
    private final Set<String> uncommitted = new LinkedHashSet<>();

    /** The pages that the next commit frees. */
    private final List<Integer> retired = new ArrayList<>();

    /** @param onRelease runs when a file has left pages behind */
    Volume(HostFiles files, Runnable onRelease) throws IOException {
        this.onRelease = onRelease;
        path = files.path();
        pages = new Pages(files.file(HostFiles.PAGES));
        catalog = new Catalog(files, () -> encode(named.keySet()));
        catalog.read(pages.count() > 0 || files.wasUsed()).forEach(this::apply);
        inodes.addAll(named.values());
        generation = new Generation(this);
        BitSet used = claimPages();
        String fault = catalog.isDamaged()
                ? "the files " + HostFiles.CATALOG_A + " and " + HostFiles.CATALOG_B + " are both damaged or missing"
                : used.length() > pages.count()
                        ? "the file " + HostFiles.PAGES + " is truncated or missing"
                        : generation.fault();
        if (fault != null) {
            noteDamage(fault);
            adoptOrphans(used);
        }
        flush(); // makes durable the pages that a killed process has overwritten
        catalog.repair();
        commit();
        if (!pages.extendTo(used.length())) {
            throw Failures.full();
        }
        for (int page = used.nextClearBit(0); page < pages.count(); page = used.nextClearBit(page + 1)) {
            pages.release(page);
        }
        generation.start(fault == null);
    }

    /** Applies one frame of the catalog, and keeps the names in the order of their last change. */
    private void apply(ByteReader changes) {
        while (changes.remaining() > 0) {
            String name = changes.text();
            named.remove(name);
            if (changes.u8() != DELETED) {
                named.put(name, Inode.decode(name, changes));
            }
        }
    }

    /**
     * Returns the pages that files own. If two list the same page, the catalog has lost the deletion of the older one.
     */
    private BitSet claimPages() {
        BitSet used = new BitSet();
        List<String> names = names("");
        for (int i = names.size() - 1; i >= 0; i--) {
            Inode inode = Objects.requireNonNull(named.get(names.get(i)));
            if (inode.ownsAnyOf(used)) {
                inode.pageCount = 0;
                delete(names.get(i));
            }
            for (int index = 0; index < inode.pageCount; index++) {
                used.set(inode.pages[index]);
            }
        }
        return used;
    }

    /** Adds the unlisted pages to {@link #ORPHANS}, which still exists if the last opening has failed. */
    private void adoptOrphans(BitSet used) throws IOException {
        Inode orphans = named.getOrDefault(ORPHANS, new Inode());
        for (int page = used.nextClearBit(0); page < pages.count(); page = used.nextClearBit(page + 1)) {
            if (!pages.isBlank(page)) {
                orphans.add(page);
                used.set(page);
            }
        }
        if (orphans.pageCount > 0) {
            orphans.length = Pages.offset(orphans.pageCount);
            orphans.flushedLength = orphans.length;
            inodes.add(orphans);
            try (VolumeFile file = new VolumeFile(this, orphans)) {
                rename(file, ORPHANS);
            }
        }
    }

    /** Records damage with the next commit. The record lasts until {@link #clearDamage}. */
    void noteDamage(String fault) {
        open(DAMAGE + fault).close();
    }

    /** Returns the damage that this opening or an interrupted one has found. */
    List<String> damage() {
        return names(DAMAGE);
    }

    /** Removes the records of damage with the next commit. */
    void clearDamage() {
        damage().forEach(fault -> delete(DAMAGE + fault));
    }

    private byte[] encode(Set<String> names) {
        ByteWriter out = new ByteWriter();
        for (String name : names) {
            Inode inode = named.get(name);
            out.text(name).u8(inode == null ? DELETED : PRESENT);
            if (inode != null) {
                inode.encode(out);
            }
        }
        return out.toByteArray();
    }

    /** Returns the names that begin with the prefix, with the prefix removed. */
    List<String> names(String prefix) {
        List<String> names = new ArrayList<>();
        for (String name : named.keySet()) {
            if (name.startsWith(prefix)) {
                names.add(name.substring(prefix.length()));
            }
        }
        return names;
    }

    /** Returns the length of a file, or a negative number if there is no such file. */
    long length(String name) {
        Inode inode = named.get(name);
        return inode == null ? -1 : inode.length;
    }

    /** Creates the file if it is absent. */
    VolumeFile open(String name) {
        Inode inode = named.get(name);
        if (inode != null) {
            return new VolumeFile(this, inode);
        }
        VolumeFile file = createTemporary();
        rename(file, name);
        return file;
    }

    /** Creates a file without a name. Unless it gets one, it is deleted when it is closed or the process dies. */
    VolumeFile createTemporary() {
        Inode inode = new Inode();
        inodes.add(inode);
        return new VolumeFile(this, inode);
    }

    /** Atomically replaces the file that has the name. */
    void rename(VolumeFile file, String name) {
        Inode inode = file.inode;
        if (inode.name != null) {
            delete(inode.name);
        }
        delete(name);
        inode.name = name;
        inode.wasNamed = true;
        named.put(name, inode);
        uncommitted.add(name);
    }

    void delete(String name) {
        Inode inode = named.remove(name);
        if (inode != null) {
            uncommitted.add(name);
            inode.name = null;
            releaseIfUnused(inode);
        }
    }

    void releaseIfUnused(Inode inode) {
        if (inode.name == null && inode.openCount == 0) {
            inodes.remove(inode);
            unflushed.remove(inode);
            for (int i = 0; i < inode.pageCount; i++) {
                release(inode, inode.pages[i]);
            }
            if (inode.pageCount > 0) {
                onRelease.run();
            }
        }
    }

    private void release(Inode owner, int page) {
        if (owner.wasNamed) {
            retired.add(page);
        } else {
            pages.release(page);
        }
    }

    void onWrite(Inode inode) {
        unflushed.add(inode);
    }

    void onChanged(Inode inode) {
        if (inode.name != null) {
            uncommitted.add(inode.name);
        }
    }

    /** Makes the file's content durable, and its name too. */
    void force(Inode inode) throws IOException {
        if (inode.failure == FlushFailure.REPORTED) {
            inode.failure = FlushFailure.NONE;
            onWrite(inode);
            onChanged(inode);
        }
        try {
            if (inode.failure == FlushFailure.UNREPORTED) {
                throw new IOException("an earlier fsync failed");
            }
            if (inode.name != null && uncommitted.contains(inode.name)) {
                commit();
            } else if (unflushed.contains(inode)) {
                flush();
            }
        } finally {
            if (inode.failure == FlushFailure.UNREPORTED) {
                inode.failure = FlushFailure.REPORTED;
            }
        }
    }

    /**
     * Flushes the pages. The host reports a failed flush only once, so the failure is recorded for every file that was
     * written.
     */
    void flush() throws IOException {
        try {
            pages.file.flush();
        } catch (IOException e) {
            unflushed.forEach(inode -> inode.failure = FlushFailure.UNREPORTED);
            throw e;
        }
        for (Inode inode : unflushed) {
            if (inode.failure == FlushFailure.NONE) {
                inode.flushedLength = inode.length;
            }
        }
        unflushed.clear();
    }

    /** Makes all names and lengths durable, atomically. */
    void commit() throws IOException {
        if (!uncommitted.isEmpty()) {
            if (!unflushed.isEmpty()) {
                generation.flush();
            }
            catalog.write(encode(uncommitted));
            generation.onCommit();
            uncommitted.clear();
        }
        retired.forEach(pages::release);
        retired.clear();
    }

    /** Makes the given number of pages free, or returns false if the disk is full. */
    boolean reservePages(int count) throws IOException {
        if (count > pages.freeCount() && !retired.isEmpty()) {
            commit();
        }
        return pages.reserve(count);
    }

    /** Allocates space for the given number of further bytes, or returns false if the disk is full. */
    boolean reserve(long bytes) throws IOException {
        return catalog.reserve() && pages.reserve(Pages.covering(bytes) - retired.size());
    }

    /**
     * Returns the free space. A browser does not reveal its quota, so space counts as unlimited until an allocation
     * fails.
     */
    long freeBytes() {
        try {
            return pages.canGrow() ? Long.MAX_VALUE / 4 : Pages.offset(pages.freeCount() + retired.size());
        } catch (IOException unusable) {
            return 0;
        }
    }

    private record Move(Inode inode, int index, int target) {}

    /** Moves some pages from the end into the gaps. */
    void compact(int pagesMax) throws IOException {
        commit();
        int limit = pages.usedCount();
        List<Move> moves = new ArrayList<>();
        for (Inode inode : inodes) {
            for (int i = 0; i < inode.pageCount && moves.size() < pagesMax; i++) {
                if (inode.pages[i] >= limit) {
                    moves.add(new Move(inode, i, pages.allocate()));
                }
            }
        }
        copy(moves);
        for (Move move : moves) {
            release(move.inode, move.inode.pages[move.index]);
            move.inode.pages[move.index] = move.target;
            onChanged(move.inode);
        }
        commit();
    }

    private void copy(List<Move> moves) throws IOException {
        byte[] content = new byte[Pages.BYTES];
        try {
            for (Move move : moves) {
                pages.file.read(Pages.offset(move.inode.pages[move.index]), content, 0, Pages.BYTES);
                pages.file.write(Pages.offset(move.target), content, 0, Pages.BYTES);
            }
            flush();
        } catch (IOException e) {
            moves.forEach(move -> pages.release(move.target));
            throw e;
        }
    }
}
