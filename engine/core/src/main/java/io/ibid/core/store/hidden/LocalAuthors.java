package io.ibid.core.store.hidden;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.UserMark;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.hidden.HiddenCopies.Copy;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.LoginTable.User;
import io.ibid.core.store.record.Record;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the user of this device who has last written a version. Confined to one thread. */
public final class LocalAuthors {
    private final Image image;
    private final List<User> users;
    private final int present;
    private final long presentSince;

    /** Derived on first use. */
    private @Nullable Predicate<Actor> ownActors;

    public LocalAuthors(Image image) {
        this.image = image;
        this.users = LoginTable.users(image);
        this.present = LoginTable.presentNumber(image);
        this.presentSince = LoginTable.presentSince(image);
    }

    /** Returns the user's id, or null if the store does not know it. */
    public @Nullable String ofStored(Record record) {
        if (presentSince == 0) {
            return idOf(user -> user.number() == present);
        }
        return of(record.vv(), ChangeValue.of(image, record).lastOwnCommit(record));
    }

    /** As {@link #ofStored}, for events of which this store has written the last in a commit, or none if that is 0. */
    public @Nullable String of(VersionVector events, long commit) {
        String marked = ofMark(events);
        return marked != null || commit == 0
                ? marked
                : idOf(user -> !Absences.of(image, user.number()).contains(commit));
    }

    /** As {@link #ofStored}, for the retained copies of one document. */
    @Nullable
    String ofCopies(List<Copy> copies) {
        Copy last = copies.getFirst();
        for (Copy copy : copies) {
            if (!copy.isCarried()
                    && (last.isCarried()
                            || copy.record().commit() > last.record().commit())) {
                last = copy;
            }
        }
        int holder = last.user();
        return last.isCarried() ? ofMark(last.record().vv()) : idOf(user -> user.number() == holder);
    }

    private @Nullable String ofMark(VersionVector vv) {
        if (ownActors == null) {
            ownActors = FormerIdentities.actors(image);
        }
        Predicate<Actor> isOwn = ownActors;
        long newest = IntStream.range(0, vv.size())
                .filter(i -> isOwn.test(vv.actor(i)))
                .mapToLong(vv::hlc)
                .max()
                .orElse(0);
        return idOf(user -> UserMark.of(user.id()).isOn(newest));
    }

    private @Nullable String idOf(Predicate<User> isAuthor) {
        return users.stream().filter(isAuthor).map(User::id).findFirst().orElse(null);
    }

    public boolean isPresent(@Nullable String userId) {
        return users.stream()
                .anyMatch(user -> user.number() == present && user.id().equals(userId));
    }

    /** Returns the user with this id, unless that is the present one or the store has forgotten the user. */
    public @Nullable User formerUser(@Nullable String userId) {
        return users.stream()
                .filter(user -> user.number() != present && user.id().equals(userId))
                .findFirst()
                .orElse(null);
    }

    /** Returns the user under whom the loss of a delivered version is listed; null stands for the present one. */
    public @Nullable String ofLost(DeliveredEviction entry) {
        return entry.author() == null && presentSince > 0 && entry.commit() <= presentSince
                ? LoginTable.UNKNOWN_USER
                : entry.author();
    }
}
