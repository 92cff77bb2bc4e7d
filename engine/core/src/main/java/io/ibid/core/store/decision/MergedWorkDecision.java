package io.ibid.core.store.decision;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.hidden.DeliveredEditor;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.hidden.DeliveryDoubt;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Copy;
import io.ibid.core.store.hidden.LocalAuthors;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Puts the changes in doubt that earlier users have delivered, and that are now part of a later user's blocked copy. A
 * server that has lost them cannot get them from that copy, so the device must list the loss under their author.
 *
 * @param blocked distinct documents whose retained copies a server lacks, and does not accept
 */
public record MergedWorkDecision(List<DocumentKey> blocked) implements Decision {
    @Override
    public Change decide(Head head) {
        Image image = head.newest().image();
        HiddenCopies copies = new HiddenCopies(image);
        List<SidePut> puts = new ArrayList<>();
        DeliveredEditor editor = new DeliveredEditor(image, puts::add);
        for (DocumentKey key : blocked) {
            DeliveredEviction known = copies.delivered(key);
            DeliveredEviction work = earlierWork(head, copies.copies(key));
            if (work != null && (known == null || !work.version().isAtMost(known.version()))) {
                editor.replace(key, known, known == null ? work : known.withUncopied(work));
                if (copies.doubt(key) == null) {
                    puts.add(copies.putDoubt(key, DeliveryDoubt.VERSION));
                }
            }
        }
        editor.finish();
        return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
    }

    /** Returns the events of earlier users that only a later user's copy has, or null if there are none. */
    private static @Nullable DeliveredEviction earlierWork(Head head, List<Copy> copies) {
        Image image = head.newest().image();
        // A server says nothing about a former store id's events in a document that the login may not read.
        Predicate<Actor> isOwn = image.identity().actors();
        VersionVector events = VersionVector.EMPTY;
        long commit = 0;
        for (Copy copy : copies.stream().filter(each -> !each.isCarried()).toList()) {
            Absences absences = Absences.of(image, copy.user());
            Arrivals arrivals = copy.record().document().arrivals();
            for (int i = 0; i < arrivals.size(); i++) {
                // The events of a copy that is sent again have arrived with it, whoever was logged in.
                if (isOwn.test(arrivals.dot(i).actor())
                        && arrivals.commit(i) < copy.record().commit()
                        && absences.contains(arrivals.commit(i))
                        && isOnlyIn(copy, arrivals.dot(i), copies)) {
                    events = events.join(VersionVector.EMPTY.with(arrivals.dot(i)));
                    commit = Math.max(commit, arrivals.commit(i));
                }
            }
        }
        if (events.isEmpty()) {
            return null;
        }
        return new DeliveredEviction(
                copies.getFirst().record().key(),
                head.wallMs(),
                commit,
                /* hasDeliveredWork= */ true,
                events,
                DeliveredEviction.Copy.NONE,
                new LocalAuthors(image).of(events, commit));
    }

    /** An event that another copy has too may be undelivered, and sync offers it with that copy. */
    private static boolean isOnlyIn(Copy copy, Dot event, List<Copy> copies) {
        return copies.stream()
                .noneMatch(other ->
                        other.user() != copy.user() && other.record().vv().covers(event));
    }
}
