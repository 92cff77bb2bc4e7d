package io.ibid.core.relay;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit.Staged;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.LoginTable.User;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows a remembered user the undelivered work of former users, if this user may read it and its author's permit covers
 * it. A crew that shares an offline tablet would otherwise lose sight of its stock at each switch. The work is merged
 * in signed versions, as if a neighbour had sent it, and the authors' copies stay until they are delivered. Loop only,
 * except for the decisions.
 */
public final class FormerWork {
    private final PeerKey device;
    private final FormerSigners signers;
    private final VersionVerifier verifier;
    private final List<PeerKey> authorities;
    private final Supplier<Permissions> newestRights;

    /** The copies of the users with smaller numbers are done. */
    private int nextUser;

    /** The first of that user's suspended copies that no step has read; null before that user's first step. */
    private @Nullable DocumentKey position;

    /** @param newestRights those of the present user, on any thread */
    public FormerWork(
            PeerKey device,
            FormerSigners signers,
            VersionVerifier verifier,
            List<PeerKey> authorities,
            Supplier<Permissions> newestRights) {
        this.device = device;
        this.signers = signers;
        this.verifier = verifier;
        this.authorities = authorities;
        this.newestRights = newestRights;
    }

    /** Signs the next copies, and returns the decision that merges them; null if none is left. */
    public @Nullable Decision nextStep(Published now) {
        if (!LoginTable.isFormerWorkDue(now.image())) {
            return null;
        }
        for (User author = nextAuthor(now); author != null; author = nextAuthor(now)) {
            List<Record> copies = takeBatch(now, author);
            VersionSigner signer =
                    copies.isEmpty() ? null : signers.find(copies.getFirst().key(), author.id());
            if (signer != null) {
                return merging(author, copies, signer.signCopies(now, copies));
            }
            if (position != null) {
                return head -> Change.NOTHING; // frees the loop while a long scan finds nothing to show
            }
        }
        return head -> head.localState(List.of(LoginTable.putFormerWorkDue(false)));
    }

    private @Nullable User nextAuthor(Published now) {
        int present = LoginTable.presentNumber(now.image());
        return LoginTable.users(now.image()).stream()
                .filter(user -> user.number() >= nextUser && user.number() != present)
                .min(Comparator.comparingInt(User::number))
                .orElse(null);
    }

    private List<Record> takeBatch(Published now, User author) {
        HiddenCopies retained = now.retained();
        Permissions ofAuthor = LoginTable.permissionsOf(now.image(), author);
        List<Record> copies = new ArrayList<>();
        int[] scanned = {0};
        boolean isAtEnd = retained.forEachSuspension(author.number(), position, suspended -> {
            DocumentKey key = suspended.key();
            position = key;
            if (SyncThreshold.SIGNED_BATCH_VERSIONS.isReachedBy(copies.size())
                    || SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(scanned[0]++)) {
                return false;
            }
            if (suspended.suspension().wasVisible()
                    && ofAuthor.mayWrite(key.collection(), key.id())
                    && newestRights.get().mayRead(key.collection(), key.id())
                    && signers.find(key, author.id()) != null) {
                copies.add(Objects.requireNonNull(retained.get(author.number(), key)));
            }
            return true;
        });
        if (isAtEnd) {
            nextUser = author.number() + 1;
            position = null;
        }
        return copies;
    }

    private Decision merging(User author, List<Record> copies, List<VersionSignature> signatures) {
        return head -> merge(head, author, copies, signatures);
    }

    /** Omits the copies that were delivered or given up meanwhile. */
    private Proposal merge(Head head, User author, List<Record> copies, List<VersionSignature> signatures) {
        HiddenCopies retained = head.newest().retained();
        // A gain that is not stored yet would leave no loss to sweep after a crash.
        Permissions recorded = LoginTable.presentPermissions(head.newest().image());
        List<Staged> versions = new ArrayList<>();
        for (int i = 0; i < copies.size(); i++) {
            Record copy = copies.get(i);
            DocumentKey key = copy.key();
            Record stored = retained.get(author.number(), key);
            if (stored != null && stored.commit() == copy.commit() && recorded.mayRead(key.collection(), key.id())) {
                versions.add(new Staged(key, VersionSignature.signedForm(copy.document())).signed(signatures.get(i)));
            }
        }
        return versions.isEmpty()
                ? Change.NOTHING
                : head.unit(new FormerWorkUnit(
                        head.storeId(),
                        versions,
                        new Signatory.DeviceUser(author.id(), device, head.storeId()),
                        (key, signature) -> verifier.rankOf(authorities, key, signature)));
    }
}
