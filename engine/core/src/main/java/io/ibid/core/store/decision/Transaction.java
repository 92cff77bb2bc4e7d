package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.Hint;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.InitialContent;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.LocalSeed;
import io.ibid.core.crdt.ManyWriters;
import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.UserMark;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.StatementTooLarge;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.RefusedModification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Edited;
import io.ibid.core.store.change.Issuer;
import io.ibid.core.store.hidden.Keeper;
import io.ibid.core.store.hidden.KeptEviction;
import io.ibid.core.store.hidden.MergeMarks;
import io.ibid.core.store.hidden.Suspension;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.ClosedEntries;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.DocumentRow;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.HiddenParts;
import io.ibid.core.store.record.HiddenVariants;
import io.ibid.core.store.record.MergeState;
import io.ibid.core.store.record.Overwrite;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.store.record.TypedFields;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One read-write transaction on the head. It collects the writes of its statements, and its reads see these writes.
 * Nothing is stored before {@link #seal} and {@code Store.write}, so abandoning a transaction rolls it back.
 *
 * <p>All writes to one document form one event under one dot. The event's time is one tick of the hybrid clock, raised
 * for documents that have later events.
 *
 * <p>Confined to the holder of the write lock.
 */
public final class Transaction implements Target {

    /** Writing a cell takes about as long as visiting this many characters. */
    private static final int CELL_STEPS = 128;

    private static final int UNCOUNTED_RECORD_BYTES = 64 << 10;

    private final Head head;
    private final Image image;
    private final WriteSettings settings;
    private final RecordWriter writer;
    private final PendingTable pendings;
    private final Expected expected;
    private final Retainer retainer;
    private final Keeper keeper;
    private final List<SidePut> sidePuts = new ArrayList<>();

    /** The written documents that had tokens before the transaction. */
    private final SortedSet<DocumentKey> hadTokens = new TreeSet<>();

    private List<Warning> warnings = new ArrayList<>();
    private @Nullable Source source;
    private @Nullable WorkLimits limits;

    /** The memory that the statement has reserved for the document that it has decoded last. */
    private long decodedBytes;

    private int sidePutsAtSavepoint;
    private final Author epochAuthor;
    private final int opening;
    private boolean isOfConnector;
    private @Nullable Dot lastEvent;
    private Permissions author = Permissions.ALL;
    private Issuer issuer = Issuer.NONE;
    /** The store's epoch after this transaction. */
    private long nextEpoch;

    private long hlc;
    /** Read together with {@link #hlc}. */
    private UserMark mark = UserMark.NONE;

    private boolean sealed;

    Transaction(Head head, WriteSettings settings) {
        this.head = head;
        // The transaction may still be rolled back, so new names must not enter the real dictionaries yet.
        this.image = head.image().withNames(head.image().names().overlay());
        this.settings = settings;
        this.writer = new RecordWriter(image.names());
        this.pendings = new PendingTable(image, head.spill());
        this.expected = new Expected(image, settings, head.spill());
        this.nextEpoch = image.identity().epoch();
        this.epochAuthor = head.author(nextEpoch);
        this.opening = head.opening();
        this.retainer = new Retainer(head.newest(), image, settings.retention());
        this.keeper =
                new Keeper(head.image(), head.wallMs(), settings.retention().delivery());
    }

    @Override
    public Source source() {
        if (source == null) {
            source = new TransactionSource(image, settings.reading(), pendings, head.source(settings.reading()));
        }
        return source;
    }

    @Override
    public void reportWorkTo(@Nullable WorkLimits statementLimits) {
        releaseDecoded();
        limits = statementLimits;
    }

    private void spend(long steps) {
        if (limits != null) {
            limits.spend(steps);
        }
    }

    /** Returns a stored document's cells. A large one counts as memory until the statement decodes another, or ends. */
    private Document decode(Pending pending, Record record) {
        WorkLimits statement = limits;
        if (statement != null && record.sizeBytes() > UNCOUNTED_RECORD_BYTES) {
            releaseDecoded();
            long bytes = record.row(Typing.FLEXIBLE).decodedBytes(Path.ROOT, UNCOUNTED_RECORD_BYTES);
            if (!statement.reserve(bytes)) {
                throw new StatementTooLarge(
                        ErrorCode.QUERY_EVALUATION,
                        "changing the document " + Json.write(pending.key.id().value())
                                + " needs more memory than a statement may use; raise dql_statement_memory_mb");
            }
            decodedBytes = bytes;
        }
        return decodeInTime(pending);
    }

    private Document decodeInTime(Pending pending) {
        return pending.document(image, () -> spend(CELL_STEPS));
    }

    private void releaseDecoded() {
        if (limits != null && decodedBytes > 0) {
            limits.release(decodedBytes);
        }
        decodedBytes = 0;
    }

    /** Marks the moment before a statement. The writes before it can no longer be undone separately. */
    public void savepoint() {
        pendings.savepoint();
        retainer.savepoint();
        sidePutsAtSavepoint = sidePuts.size();
    }

    /** Undoes what was written since the last {@link #savepoint}. */
    public void rollbackToSavepoint() {
        pendings.rollback();
        retainer.rollback();
        sidePuts.subList(sidePutsAtSavepoint, sidePuts.size()).clear();
        warnings.clear();
    }

    /**
     * Sets the permissions of the following writes. If the author adds a token of a blob that it may not read, the
     * token is marked as unconfirmed.
     */
    public void setAuthor(Permissions permissions) {
        author = permissions;
    }

    /** Sets the party that feeds name for the whole transaction. */
    public void setIssuer(Issuer party) {
        issuer = party;
    }

    /** Returns the state on which this transaction builds, without its own writes. The caller must not close it. */
    public Published base() {
        return head.newest();
    }

    /** Gives the writes the actors of a connector; see {@link Author}. It must precede the first write. */
    public void writeAsConnector() {
        isOfConnector = true;
    }

    /** Writes a value in the batch of this transaction. */
    public void put(SidePut side) {
        sidePuts.add(side);
    }

    @Override
    public List<Warning> warnings() {
        List<Warning> taken = warnings;
        warnings = new ArrayList<>();
        return taken;
    }

    // ---- the operations of statements

    @Override
    public SystemTarget system() {
        return head.system();
    }

    @Override
    public void expect(String collection, List<Value> documents) {
        expected.prefetch(collection, documents);
    }

    @Override
    public @Nullable DocumentId insert(
            String collection, Value.Struct document, Typing typing, Conflict policy, boolean initial) {
        if (initial) {
            return seed(collection, document, typing, any -> true);
        }
        if (typing.restartsCounters() && document.indexOf(MergeState.FIELD) >= 0) {
            Value.Struct fields = MergeState.fieldsOf(document);
            DocumentId restored = restore(collection, fields, document.get(MergeState.FIELD));
            return restored != null ? restored : insert(collection, fields, typing, policy, false);
        }
        WideValue.check(document, typing, settings);
        Value given = document.get(DocumentRow.ID);
        DocumentId id = idOf(given);
        Pending pending = load(new DocumentKey(collection, id));
        if (policy == Conflict.UPDATE || policy == Conflict.UPDATE_LOCAL_DIFF) {
            adoptLocalSeed(pending);
        }
        Record known = pending.record(image);
        Record record = known != null && known.isVisible(hideHusks()) ? known : null;
        if (record != null) {
            if (isHusk(record) && (policy == Conflict.FAIL || policy == Conflict.NOTHING)) {
                revive(pending, record, document, typing, policy);
                return id;
            }
            switch (policy) {
                case FAIL ->
                    throw new IbidException(
                            ErrorCode.QUERY_EVALUATION,
                            "Identifier conflict on document " + Json.write(id.value())
                                    + ": using FAIL conflict policy");
                case NOTHING -> {
                    return null;
                }
                case UPDATE, UPDATE_LOCAL_DIFF -> {
                    return upsert(pending, record, document, typing, policy) ? id : null;
                }
            }
        }
        UpsertWarning warning = new UpsertWarning();
        TypedFields fields = new TypedFields(typing, null, null, warning::note);
        Document target = pending.document(image);
        Edit edit = edit(pending, target);
        // An updating upsert may hold a copied total, which is no start value.
        boolean isUpsert = policy == Conflict.UPDATE || policy == Conflict.UPDATE_LOCAL_DIFF;
        if (isUpsert) {
            edit.insertTotals(hideHusks(), typing::declaresByName);
        } else {
            create(edit, typing, policy == Conflict.NOTHING && !(given instanceof Value.Missing));
        }
        if (target.hasOnlyExist() && fields.arePlain(document)) {
            written(pending, target.vv(), writer.inserted(target, document, typing), "Insert");
            return id;
        }
        fields.insert(edit, document);
        written(pending, target, "Insert");
        if (isUpsert && !(given instanceof Value.Missing)) {
            warning.addTo(warnings, Objects.requireNonNull(pending.record(image)));
        }
        return id;
    }

    /**
     * Stores an exported document with its own events, as if a remote peer had sent it. Returns null, and writes
     * nothing, if the store knows the id: an import must then overrule the stored values or the deletion.
     */
    private @Nullable DocumentId restore(String collection, Value.Struct fields, Value state) {
        Pending pending = load(new DocumentKey(collection, idOf(fields.get(DocumentRow.ID))));
        if (pending.record(image) != null
                || pending.stub().expectsRewrite()
                || new PurgeRecords(image).contains(image.collection(collection), pending.key.id())) {
            return null;
        }
        Document document = MergeState.restore(state, pending.key, fields);
        if (document == null
                || (Long.compareUnsigned(document.vv().maxHlc(), tick()) > 0
                        && !head.adopt(document.vv().maxHlc()))) {
            return null;
        }
        note(pending);
        written(pending, document, "Insert");
        return pending.key.id();
    }

    /** @param expectsOthers whether other peers may insert the same id, whose counts a restart would discard */
    private void create(Edit edit, Typing typing, boolean expectsOthers) {
        if (typing.restartsCounters()) {
            edit.insertTotals(hideHusks(), typing::declaresByName);
        } else if (expectsOthers) {
            edit.createWithOthers(hideHusks());
        } else {
            edit.create(hideHusks(), typing::declaresByName);
        }
    }

    private static boolean isHusk(Record visible) {
        return !visible.isVisible(/* hideHusks= */ true);
    }

    /** Inserts a document over a husk that readers see. A husk is no conflict, but DO NOTHING keeps its values. */
    private void revive(Pending pending, Record husk, Value.Struct document, Typing typing, Conflict policy) {
        Document target = pending.document(image);
        Edit edit = edit(pending, target);
        create(edit, typing, policy == Conflict.NOTHING);
        TypedFields fields = new TypedFields(typing, husk, null);
        if (policy == Conflict.NOTHING) {
            fields.insertAbsent(edit, document);
        } else {
            fields.insert(edit, document);
        }
        written(pending, target, "Insert");
    }

    /** Returns whether a given value has each field of a stored one, also in the objects that both have. */
    private static boolean hasAllFields(Value given, Value stored) {
        if (given instanceof Value.Struct fields && stored instanceof Value.Struct former) {
            for (int i = 0; i < former.size(); i++) {
                if (!hasAllFields(fields.get(former.name(i)), former.value(i))) {
                    return false;
                }
            }
        }
        return !(given instanceof Value.Missing);
    }

    /** Writes a document over a visible one, and returns whether that has written anything. */
    private boolean upsert(Pending pending, Record record, Value.Struct given, Typing typing, Conflict policy) {
        if (!typing.mayRead()) {
            new HiddenParts(typing).requireNonePossible(given);
        }
        Row row = record.row(typing);
        Value.Struct document =
                (Value.Struct) new HiddenParts(typing).keep(Path.ROOT, WholeFloats.keep(given, row), row);
        UpsertWarning warning = new UpsertWarning();
        TypedFields fields = new TypedFields(typing, record, null, warning::note);
        Document target = decode(pending, record);
        Node.Branch seen =
                policy == Conflict.UPDATE_LOCAL_DIFF ? target.reading().root() : null;
        if (seen != null && !isHusk(record) && !fields.insertDifferences(null, document, seen)) {
            return false;
        }
        Edit edit = edit(pending, target);
        // A part is an update: if it overruled a concurrent DELETE, the document would return as a fragment.
        boolean isWhole = seen == null
                && hasAllFields(document, record.row(Typing.FLEXIBLE).document());
        if (isWhole || isHusk(record)) {
            edit.insert(hideHusks());
        }
        if (seen == null) {
            fields.upsert(edit, document);
        } else {
            fields.insertDifferences(edit, document, seen);
        }
        Encoded encoded = writer.encode(target, Arrivals.PENDING, hlc);
        written(pending, target.vv(), encoded, "Insert");
        warning.addTo(warnings, record);
        if (RecordFlags.has(encoded.flags(), RecordFlags.HIDDEN)) {
            List<Path> paths = new ArrayList<>(document.size());
            for (int i = 0; i < document.size(); i++) {
                paths.add(Path.of(document.name(i)));
            }
            new HiddenVariants(record, typing, edit.dot(), paths, warnings::add)
                    .report(target.reading().root());
        }
        return true;
    }

    private DocumentId idOf(Value given) {
        return given instanceof Value.Missing ? head.generateId() : DocumentId.of(given);
    }

    @Override
    public @Nullable DocumentId seed(
            String collection, Value.Struct document, Typing typing, Predicate<DocumentId> maySync) {
        WideValue.check(document, typing, settings);
        DocumentId id = idOf(document.get(DocumentRow.ID));
        Pending pending = load(new DocumentKey(collection, id));
        InitialContent content = new InitialContent();
        new TypedFields(typing).insert(content, document);
        boolean isLocal = !maySync.test(id);
        if (!isLocal && pending.isLocalSeed(image)) {
            discard(pending);
        }
        return writeSeed(pending, content, isLocal) ? id : null;
    }

    /** Turns a local seed into an ordinary INITIAL document, because a write is about to build on it. */
    private void adoptLocalSeed(Pending pending) {
        if (pending.isLocalSeed(image)) {
            rewriteSeed(pending, /* isLocal= */ false);
        }
    }

    /**
     * Turns a stored INITIAL document that nothing has changed into a local seed. Its own blobs need no delivery any more,
     * but those of the document's evicted versions do.
     */
    void keepSeedLocal(DocumentKey key) {
        Pending pending = load(key);
        Record seed = Objects.requireNonNull(pending.base);
        Set<AttachmentId> blobs = References.of(seed);
        rewriteSeed(pending, /* isLocal= */ true);
        sidePuts.addAll(retainer.contentRemovals(
                key,
                retainer.presentUser(),
                entry -> blobs.contains(entry.id()) && (entry.commit() == 0 || entry.commit() == seed.commit())));
    }

    private void rewriteSeed(Pending pending, boolean isLocal) {
        InitialContent content = InitialContent.of(pending.document(image));
        discard(pending);
        writeSeed(pending, content, isLocal);
    }

    /** Evicts a seed, which leaves nothing to retain. */
    private void discard(Pending seed) {
        note(seed);
        seed.evict(
                seed.base == null || seed.evicted() != null ? seed.evicted() : new Change.Evict(seed.key, seed.stub()));
    }

    private boolean writeSeed(Pending pending, InitialContent content, boolean isLocal) {
        // The event is the same for every writer, so a discarded version is no reason for a new author.
        Dot dot = new Dot(HybridClock.timeFor(pending.before(), tick()), epochAuthor.actor(opening));
        Document target = pending.document(image);
        Edit edit = target.edit(dot, pending.before()).checking(() -> spend(CELL_STEPS));
        if (!(isLocal ? edit.localSeed(content) : edit.initial(pending.key.collection(), pending.key.id(), content))) {
            return false;
        }
        note(pending);
        written(pending, target, "Insert");
        return true;
    }

    @Override
    public boolean update(String collection, DocumentId id, List<Modification> given, Typing typing) {
        Pending pending = load(new DocumentKey(collection, id));
        adoptLocalSeed(pending);
        Record record = pending.record(image);
        if (record == null || !record.isVisible(hideHusks())) {
            return false;
        }
        Row row = record.row(typing);
        WideValue.check(given, typing, settings);
        List<Modification> modifications = new ArrayList<>(given);
        for (int i = 0; i < given.size(); i++) {
            if (given.get(i) instanceof Modification.Set set) {
                Value value = set.isArgument() && WholeFloats.mayHaveIntegers(set.value())
                        ? WholeFloats.keep(set.value(), row.field(set.path()))
                        : set.value();
                try {
                    modifications.set(i, set.withValue(new HiddenParts(typing).keep(set.path(), value, row)));
                } catch (IbidException refusal) {
                    throw refusal.code() == ErrorCode.QUERY_EVALUATION ? new RefusedModification(i, refusal) : refusal;
                }
            }
        }
        Overwrite overwrite = Overwrite.of(record, modifications, typing);
        if (overwrite != null && !pending.stub().expectsRewrite() && !Ablation.UPDATE_WRITES_EXIST.isOn()) {
            Dot event = event(pending, overwrite.vv());
            written(pending, overwrite.vv().with(event), writer.overwritten(overwrite, event), "Update");
            return true;
        }
        ClosedEntries closed =
                !pending.stub().expectsRewrite() ? ClosedEntries.of(record, modifications, typing) : null;
        TypedFields fields = new TypedFields(typing, record, closed);
        Document target = closed == null ? decode(pending, record) : closed.document();
        Edit edit = edit(pending, target);
        edit.update(hideHusks());
        for (int i = 0; i < modifications.size(); i++) {
            try {
                fields.modify(edit, modifications.get(i), record);
            } catch (IbidException refusal) {
                throw new RefusedModification(i, refusal);
            }
        }
        Encoded encoded = closed == null
                ? writer.encode(target, Arrivals.PENDING, hlc, () -> spend(CELL_STEPS))
                : writer.spliced(closed);
        written(pending, target.vv(), encoded, "Update");
        if (RecordFlags.has(encoded.flags(), RecordFlags.HIDDEN)) {
            List<Path> paths = modifications.stream().map(Modification::path).toList();
            new HiddenVariants(record, typing, edit.dot(), paths, warnings::add)
                    .report(target.reading().root());
        }
        return true;
    }

    @Override
    public boolean delete(String collection, DocumentId id) {
        Pending pending = load(new DocumentKey(collection, id));
        adoptLocalSeed(pending);
        Record record = pending.record(image);
        if (record == null || !record.isVisible(/* hideHusks= */ false)) {
            return false;
        }
        // A deletion needs no plain value, unless that is all that shows of a husk. No lack of memory may prevent it.
        Document target = isHusk(record) ? decodeInTime(pending) : record.withoutValue(() -> spend(CELL_STEPS));
        edit(pending, target).delete(/* hideHusks= */ false, hint(record));
        spend(record.sizeBytes());
        wrote(pending, writer.encode(target, Arrivals.PENDING, hlc), target.vv());
        return true;
    }

    private @Nullable Hint hint(Record record) {
        Value.Struct.Builder candidates = Value.Struct.builder();
        boolean any = false;
        for (String name : settings.hintFields().of(record.key().collection())) {
            View value = record.view().field(name);
            if (value != null) {
                candidates.put(name, value.toValue());
                any = true;
            }
        }
        return any ? Hint.of(candidates.build()) : null;
    }

    @Override
    public boolean evict(String collection, DocumentId id) {
        Pending pending = load(new DocumentKey(collection, id));
        Record record = pending.record(image);
        if (record == null || !record.isVisible(/* hideHusks= */ false)) {
            return false;
        }
        Document copy = retainer.copyOf(pending, record);
        if (retainer.discardsContents(pending)) {
            sidePuts.addAll(retainer.contentRemovals(pending.key, retainer.presentUser(), any -> true));
        }
        if (copy != null && retainer.isRefused(pending)) {
            sidePuts.add(retainer.suspension(
                    pending.key, pending.isChanged() ? head.commitId() + 1 : record.commit(), false));
        }
        note(pending);
        Change.Evict evicted = pending.evicted();
        if (copy != null) {
            markIfMerged(pending);
            // The writes of this transaction leave the store with the copy, so the stub must cover them.
            evicted = new Change.Evict(
                    pending.key,
                    stubAfterEviction(pending.stubAfterWrite(epochAuthor), record),
                    retained(pending, copy),
                    null,
                    evicted == null ? null : evicted.keep());
        } else if (evicted == null && pending.base != null) {
            Stub stub = stubAfterEviction(pending.stub(), pending.base);
            evicted = new Change.Evict(pending.key, stub, null, carried(pending), keeper.ofEvicted(pending.base, stub));
        }
        pending.evict(evicted);
        pendings.written(pending.encodedBytes());
        return true;
    }

    @Override
    public boolean isMergedWithCarried(String collection, DocumentId id, @Nullable String userId) {
        return retainer.isMergedWithUnconfirmed(load(new DocumentKey(collection, id)), retainer.user(userId));
    }

    @Override
    public boolean giveUp(String collection, DocumentId id, @Nullable String userId) {
        DocumentKey key = new DocumentKey(collection, id);
        Pending pending = load(key);
        int user = retainer.user(userId);
        boolean hadCopy = retainer.giveUp(key, user);
        boolean isShown = hadCopy && retainer.isShownCopy(pending, user);
        boolean hadContents = giveUpContents(key, userId, retainer.addedByChanges(pending, user));
        if (user != retainer.presentUser()) {
            if (isShown) {
                evictStored(pending, null, null, null);
            }
            return hadCopy || hadContents;
        }
        if (!hadCopy && pending.base == null && pending.encoded() == null && pending.evicted() == null) {
            return hadContents;
        }
        if (retainer.hasStoredWork(pending)) {
            retainer.discardStored(pending);
        }
        sidePuts.add(Suspension.removal(image, user, key));
        evictStored(pending, null, carryUnlessGivenUp(pending), keepDelivered(pending));
        return true;
    }

    /** The changes of other devices and of earlier users are not the user's to give up, unless they are merged with the user's. */
    private @Nullable Edited carryUnlessGivenUp(Pending pending) {
        Change.Evict evicted = pending.evicted();
        if (evicted != null) {
            return evicted.carried();
        }
        return retainer.hasStoredWork(pending) ? null : carried(pending);
    }

    private @Nullable Edited carried(Pending pending) {
        Document copy = pending.base == null ? null : retainer.carriedCopyOf(pending.base);
        return copy == null ? null : retained(pending, copy);
    }

    @Override
    public boolean giveUpCarried(String collection, DocumentId id) {
        return retainer.giveUpCarried(new DocumentKey(collection, id));
    }

    /** Delivered changes are no work to give up, so they are kept for a restored server. */
    private @Nullable KeptEviction keepDelivered(Pending pending) {
        Change.Evict evicted = pending.evicted();
        if (evicted != null) {
            return evicted.keep();
        }
        if (pending.base == null) {
            return null;
        }
        return retainer.hasStoredWork(pending)
                ? keeper.ofGivenUp(pending.key, Long.MAX_VALUE)
                : keeper.ofStored(pending.base);
    }

    @Override
    public boolean giveUpContent(String collection, DocumentId id, @Nullable String userId, String attachmentId) {
        return giveUpContents(
                new DocumentKey(collection, id),
                userId,
                entry -> entry.id().toString().equals(attachmentId)
                        || entry.id().masked().toString().equals(attachmentId));
    }

    @Override
    public boolean dismissLoss(String rowId) {
        return sidePuts.add(LossTable.removal(rowId));
    }

    private boolean giveUpContents(
            DocumentKey key, @Nullable String userId, Predicate<UndeliveredBlobTable.Entry> isMeant) {
        return sidePuts.addAll(retainer.contentRemovals(
                key, retainer.user(userId), isMeant.and(content -> retainer.isOf(userId, content))));
    }

    /**
     * Evicts a stored document or tombstone because of a login. The user's undelivered changes stay as a suspended
     * copy, and those of other devices as a carried one.
     *
     * @param isInDoubt whether to retain a copy even if the acknowledgements show the document as delivered
     */
    void hide(DocumentKey key, boolean isInDoubt) {
        Pending pending = load(key);
        Record record = Objects.requireNonNull(pending.base);
        Document copy = isInDoubt && !record.isLocalSeed()
                ? retainer.retain(pending, record)
                : retainer.copyOf(pending, record);
        if (copy != null) {
            Record earlier = retainer.earlierCopy(pending);
            sidePuts.add(
                    retainer.suspension(key, Math.max(record.commit(), earlier == null ? 0 : earlier.commit()), true));
        }
        if (copy == null) {
            evictStored(pending, null, carried(pending), keeper.ofStored(record));
        } else {
            markIfMerged(pending);
            evictStored(pending, copy, null, null);
        }
    }

    /** Suspends a copy that the present user leaves to another user. */
    void suspendCopy(Record copy, @Nullable Suspension earlier) {
        sidePuts.add(retainer.suspension(copy.key(), copy.commit(), earlier != null && earlier.wasVisible()));
    }

    /** Evicts the stored document, and discards the transaction's writes of it. */
    private void evictStored(
            Pending pending, @Nullable Document copy, @Nullable Edited carried, @Nullable KeptEviction keep) {
        note(pending);
        Stub stub = pending.base == null || pending.evicted() != null
                ? pending.stub()
                : pending.stub().afterRemoval(pending.base.vv(), epochAuthor, opening);
        pending.evict(new Change.Evict(
                pending.key, counted(stub), copy == null ? null : retained(pending, copy), carried, keep));
        pendings.written(pending.encodedBytes());
    }

    private Edited retained(Pending pending, Document copy) {
        return new Edited(pending.key, image, null, writer.encode(copy, Arrivals.PENDING, hlc));
    }

    private Stub stubAfterEviction(Stub before, Record evicted) {
        Stub stub = before.afterRemoval(evicted.vv(), epochAuthor, opening);
        return stub.continuesFrom(evicted.vv()) ? stub : counted(stub);
    }

    /** Starts a new epoch once there are too many stubs. */
    private Stub counted(Stub stub) {
        if (stub.ownHlc() != 0 && head.countsStub()) {
            nextEpoch = image.identity().epoch() + 1;
        }
        return stub;
    }

    // ---- helpers

    private boolean hideHusks() {
        return settings.reading().hideHusks();
    }

    private Pending load(DocumentKey key) {
        pendings.spillIfDue();
        Pending known = pendings.get(key);
        return known == null ? expected.take(key) : known;
    }

    /** Makes the document part of the transaction, and records its state for the last savepoint. */
    private void note(Pending pending) {
        if (sealed) {
            throw new AssertionError("the transaction is sealed");
        }
        pendings.note(pending);
    }

    private Edit edit(Pending pending, Document document) {
        Record kept = retainer.continuedCopy(pending);
        if (kept != null) {
            document.merge(kept.document().extract(Known.NOTHING), Arrivals.PENDING);
            markRevivedReferences(pending, kept);
        }
        return document.edit(event(pending, document.vv()), pending.before())
                .checking(() -> spend(CELL_STEPS))
                .naming(() -> "document " + Json.write(pending.key.id().value()) + " in " + pending.key.collection());
    }

    /**
     * An eviction drops the marks of a document's references, so those that its copy brings back may never have been
     * confirmed.
     */
    private void markRevivedReferences(Pending pending, Record kept) {
        Set<AttachmentId> before = References.of(pending.base);
        for (AttachmentId id : References.of(kept)) {
            if (!before.contains(id)) {
                sidePuts.add(ReferenceTrust.mark(id, pending.key));
            }
        }
    }

    /** Returns the dot under which this transaction writes the document. */
    private Dot event(Pending pending, VersionVector vv) {
        note(pending);
        Dot dot = pending.dot();
        if (dot == null) {
            if (LocalSeed.is(vv)) {
                throw new AssertionError("a write builds on the local seed " + pending.key + ", which would then sync");
            }
            long earliest = HybridClock.timeFor(vv.isEmpty() ? removedEvents(pending) : vv, tick());
            long time = mark.roundUp(earliest);
            if (time != hlc && head.adopt(time)) {
                hlc = time;
            }
            dot = new Dot(time, actorFor(pending.stub().author(vv, epochAuthor), vv));
            pending.begin(dot);
            markIfMerged(pending);
            lastEvent = dot;
        }
        return dot;
    }

    /** Called when the stored version becomes part of the user's work, by a write or as a copy. */
    private void markIfMerged(Pending pending) {
        if (retainer.endsWithUnconfirmedArrival(pending)) {
            sidePuts.add(MergeMarks.put(image, pending.key, head.commitId() + 1));
        }
    }

    private Actor actorFor(Author writing, VersionVector vv) {
        return (isOfConnector ? writing.connector() : writing).actorFor(vv, opening);
    }

    /** Returns the time of this transaction's writes, or 0 before the first. */
    public long hlc() {
        return hlc;
    }

    /** Returns the dot under which this transaction has written a document, or null if it has not. */
    public @Nullable Dot dotOf(DocumentKey key) {
        Pending pending = pendings.get(key);
        return pending == null || !pending.isChanged() ? null : pending.dot();
    }

    /** Returns the actor of the event that was begun last. Before the first, it is the actor for a new document. */
    public Actor lastActor() {
        return lastEvent == null ? actorFor(epochAuthor, VersionVector.EMPTY) : lastEvent.actor();
    }

    /**
     * Returns the evicted events that a rewrite must supersede, even if the clock was set back since. Events that no
     * peer would accept count only if they are retained, because they are then redated together with the rewrite.
     */
    private VersionVector removedEvents(Pending pending) {
        long ownHlc = pending.stub().ownHlc();
        VersionVector own = ownHlc == 0 ? VersionVector.EMPTY : VersionVector.of(epochAuthor.name(), ownHlc);
        VersionVector removed = own.isEmpty() || head.isAcceptable(own) ? own : VersionVector.EMPTY;
        Record copy = pending.eviction == null && pending.evicted() == null ? null : retainer.earlierCopy(pending);
        return copy == null ? removed : removed.join(copy.vv());
    }

    private long tick() {
        if (hlc == 0) {
            mark = head.isServer() ? UserMark.NONE : LoginTable.markOfPresentUser(image);
            hlc = head.tick(mark);
        }
        return hlc;
    }

    /** Encodes the result of a statement, for later reads and for {@code Apply}, and enforces the size limits. */
    private void written(Pending pending, Document document, String verb) {
        written(pending, document.vv(), writer.encode(document, Arrivals.PENDING, hlc), verb);
    }

    private void written(Pending pending, VersionVector vv, Encoded encoded, String verb) {
        wrote(pending, encoded, vv);
        DocumentSize.check(pending.key.id(), encoded, settings, verb, warnings);
        spend(encoded.valueBytes());
        if (ManyWriters.deserveWarning(vv.size()) && !encoded.isTombstone()) {
            warnings.add(new Warning(
                    pending.key.id().value(),
                    ManyWriters.describe(pending.key.collection(), pending.key.id()) + " " + ManyWriters.REMEDY));
        }
        if (encoded.mayHaveTokens() && !author.readsEverything()) {
            markUnbackedReferences(pending);
        }
    }

    private void markUnbackedReferences(Pending pending) {
        Set<AttachmentId> before = References.of(pending.base);
        for (AttachmentId id : References.of(pending.record(image))) {
            if (!before.contains(id) && !ReferenceTrust.mayRefer(image, author, id)) {
                sidePuts.add(ReferenceTrust.mark(id, pending.key));
            }
        }
    }

    private void wrote(Pending pending, Encoded encoded, VersionVector vv) {
        if (!References.of(pending.base).isEmpty()) {
            hadTokens.add(pending.key);
        }
        pending.wrote(encoded, vv);
        pendings.written(encoded.body().length);
    }

    // ---- the end

    /** Ends the transaction, and returns its change, or {@link Change#NOTHING} if it wrote nothing. */
    public Change seal() {
        Iterable<Change.DocumentChange> documents = sealDocuments();
        if (!documents.iterator().hasNext()
                && UndeliveredBlobTable.removedBy(sidePuts).isEmpty()
                && sidePuts.stream().noneMatch(LossTable::isWrittenBy)) {
            return sidePuts.isEmpty() ? Change.NOTHING : head.sidePutsOnly(sidePuts);
        }
        return commit(documents);
    }

    /** As {@link #seal}, but makes a commit even if no document has changed. */
    Change sealAsCommit() {
        return commit(sealDocuments());
    }

    private Iterable<Change.DocumentChange> sealDocuments() {
        keepRewrittenContents();
        sidePuts.addAll(retainer.lostCommits());
        for (DocumentKey key : hadTokens) {
            Pending pending = pendings.get(key);
            if (pending != null) {
                sidePuts.addAll(retainer.droppedContents(pending));
            }
        }
        List<Change.DocumentChange> releases = retainer.releases(keeper, key -> {
            Pending pending = pendings.get(key);
            return pending != null && (pending.isChanged() || pending.evicted() != null);
        });
        sidePuts.addAll(keeper.puts());
        sealed = true;
        return SealedDocuments.after(releases, SealedDocuments.of(pendings, image, writer, hlc, epochAuthor));
    }

    /** Keeps a discarded blob undelivered if the transaction has written its token again. */
    private void keepRewrittenContents() {
        for (ReferenceTrust.Reference token : UndeliveredBlobTable.removedBy(sidePuts)) {
            Pending pending = pendings.get(token.document());
            UndeliveredBlobTable.Entry entry = new UndeliveredBlobTable(image).get(token.id(), token.document());
            if (pending != null
                    && entry != null
                    && pending.isChanged()
                    && !pending.isLocalSeed(image)
                    && References.of(pending.record(image)).contains(token.id())) {
                sidePuts.addAll(entry.puts());
            }
        }
    }

    private Change commit(Iterable<Change.DocumentChange> documents) {
        return new Change.Local(
                tick(), documents, sidePuts, head.effects(nextEpoch), issuer.attributionAt(head.wallMs()));
    }
}
