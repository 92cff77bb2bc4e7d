/**
 * The sending direction of a session. It sends every document that the remote peer subscribes to and may read, in the
 * order of our commits. Lane positions end with the session: the remote peer stores its own position and states it in
 * RESUME. Repairs, set-aside documents and acknowledgements are stored.
 *
 * <h2>From a commit to the wire</h2>
 *
 * <ol>
 *   <li>{@link Sender} handles the remote peer's messages. After RESUME it puts each {@link RemoteSubscription} on a
 *       lane: on the live lane if the resume token covers it, otherwise on a backfill lane.
 *   <li>A subscription without a known position waits for {@link SendReconciliation} to find out what the remote peer
 *       has.
 *   <li>{@link SendPump} advances the lanes in short steps. A {@link SendLane} scans the change index and picks
 *       documents. Its {@link SendStream} checks access, encodes the deltas and sends CHUNKs within the remote peer's
 *       credit.
 *   <li>The pump closes the {@link SendUnit} with a CUT, which the remote peer answers with ACK or NEED.
 * </ol>
 *
 * <p>A lane avoids the scan of a collection if its subscriptions name a few ids
 * ({@link LaneSubscriptions#pinnedDocuments}), or if a backfill from nothing can use indexes or read rules
 * ({@link IndexedBackfill}). A large backfill from nothing reads the documents in id order instead of the change
 * index ({@link LaneScan}, {@link BackfillOrder}). A lane that is behind has the changes of other tenants removed off
 * the loop ({@link NarrowedCatchUp}).
 *
 * <h2>When a CUT may be sent</h2>
 *
 * A CUT of commit N promises that the remote peer, once it has applied the unit, has everything up to N for its
 * complete subscriptions. {@link SendPump#closeUnitIfReady} is the only way to a CUT, and lists the conditions.
 *
 * <h2>When the link breaks during a transfer</h2>
 *
 * The sender drops its state ({@link Sender#close}). Before that, each lane's CHUNKs have carried checkpoints
 * ({@link SendStream#checkpoint}). The remote peer keeps what it has staged, and offers the last checkpoints in its
 * next RESUME. The next session's scan continues from there if the checkpoint is still valid
 * ({@link Sender#mayResume}). Whatever else the sender picks again, its {@link EntryBuffer} replaces by a reference if
 * the {@link RemoteStaging} holds it.
 *
 * <h2>Documents that the scan does not find</h2>
 *
 * The scan finds only documents that changed and that a subscription selects now. These classes find the others, and
 * most of them use a lane's {@link SendQueue}:
 *
 * <ul>
 *   <li>{@link DepartureTracker}: documents that leave a subscription during the session.
 *   <li>{@link HeldInquiry}: documents that may have left a subscription between sessions.
 *   <li>{@link RepairQueue}: documents of which the remote peer has sent us an outdated version.
 *   <li>{@link OutgoingSetAside}: documents that were refused or too large, and are retried.
 *   <li>{@link RetainedOffers}: documents that were evicted here before their changes were delivered.
 * </ul>
 */
@NullMarked
package io.ibid.core.sync.send;

import org.jspecify.annotations.NullMarked;
