package io.ibid.core.sync.receive;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.UnitAuthors;
import io.ibid.core.store.image.Attribution.Authorship;
import io.ibid.core.store.image.Attribution.Contributor;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.Signatory.DeviceUser;
import io.ibid.core.sync.peer.RemotePeer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Names the contributor of each delta of a session: its signer, or else its sender. Ruling out that an actor is a device's
 * takes thousands of hashes, so the answers outlast a unit. Guarded by the write lock.
 */
final class SessionAuthors {
    private static final int ANSWERS_MAX = 1_024;

    private record ActorOfDevice(DeviceUser device, Actor prefix) {}

    private record DerivedActors(DeviceUser device, Predicate<Actor> actors) {}

    private final Map<ActorOfDevice, Boolean> answers = new LinkedHashMap<>(0);

    /** May be called on the loop. */
    UnitAuthors ofUnit(RemotePeer sender, long receivedAtMs) {
        return new OfOneUnit(sender, receivedAtMs);
    }

    private final class OfOneUnit implements UnitAuthors {
        private final RemotePeer sender;
        private final long receivedAtMs;

        /** The actors of the last device that needed a full search. They are too many to keep for the session. */
        private @Nullable DerivedActors searched;

        OfOneUnit(RemotePeer sender, long receivedAtMs) {
            this.sender = sender;
            this.receivedAtMs = receivedAtMs;
        }

        @Override
        public long receivedAtMs() {
            return receivedAtMs;
        }

        @Override
        public Contributor contributorOf(@Nullable Signatory signer, VersionVector news) {
            // Initial values belong to no device, and have no time.
            VersionVector written = news.filter(dot -> !dot.actor().isInitial());
            long writtenAtMs = written.isEmpty() ? 0 : HybridClock.milliseconds(written.maxHlc());
            if (signer instanceof Signatory.AnyServer || (signer == null && sender.isServer())) {
                return new Contributor(null, null, Authorship.RELAYED, writtenAtMs);
            }
            DeviceUser device = signer instanceof DeviceUser signing
                    ? signing
                    : new DeviceUser(sender.grant().userId(), sender.peerKey(), sender.storeId());
            // A regional server writes for its own users, under a login of its upstream.
            boolean isOwn = !written.isEmpty() && (signer != null || !sender.claimsServer());
            for (int i = 0; isOwn && i < written.size(); i++) {
                isOwn = owns(device, written.actor(i));
            }
            return new Contributor(
                    device.userId().isEmpty() ? null : device.userId(),
                    null,
                    isOwn ? Authorship.CLAIMED : Authorship.RELAYED,
                    writtenAtMs);
        }

        private boolean owns(DeviceUser device, Actor actor) {
            ActorOfDevice question = new ActorOfDevice(device, Author.prefixOf(actor));
            Boolean answer = answers.get(question);
            if (answer == null) {
                Author first =
                        Author.derive(device.device().bytes(), device.store().bytes(), 0);
                answer = first.owns(actor) || actorsOf(device).test(actor);
                if (answers.size() == ANSWERS_MAX) {
                    answers.clear();
                }
                answers.put(question, answer);
            }
            return answer;
        }

        private Predicate<Actor> actorsOf(DeviceUser device) {
            if (searched == null || !searched.device.equals(device)) {
                searched = new DerivedActors(device, RemotePeer.deriveActors(device.device(), device.store()));
            }
            return searched.actors;
        }
    }
}
