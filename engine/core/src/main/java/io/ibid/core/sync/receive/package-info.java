/**
 * The receiving direction of a session: it stages the changes of a remote peer, and applies each unit in one commit.
 *
 * <p>{@link io.ibid.core.sync.receive.Receiver} takes the messages of one session and hands them to the other classes.
 * {@code ReceiveResumption} begins the session, and {@code UnitPipeline} owns the path of a change.
 * {@link io.ibid.core.sync.receive.ReceiverRegistry} holds what outlives a session. Everything runs on the loop unless
 * a class says otherwise.
 *
 * <h2>The path of a change</h2>
 *
 * <ol>
 *   <li>CHUNK: the {@code ReceiveLane} stages its entries in {@code Segment}s, in memory or in the scratch storage.
 *       {@code FlowControl} grants credit for what is staged.
 *   <li>CUT: {@code ReceiveLanes} gathers the segments of the live lane, and of at most one backfill, into the unit.
 *   <li>{@code UnitApplier} has {@code UnitWriter} commit the unit together with its resume token, and responds with
 *       ACK or NEED.
 * </ol>
 *
 * <h2>When an ACK may be sent</h2>
 *
 * Only when the unit, and everything that it was compared with, is fsynced and published. That is the phase
 * {@code DURABLE} of {@code UnitApplier}, the only class that sends ACK.
 *
 * <h2>When a link breaks during a transfer</h2>
 *
 * What the session has staged becomes an {@code InterruptedTransfer}. The next session offers the checkpoints of its
 * lanes ({@code CheckpointOffers}), and the hashes of its segments ({@code ReusableSegments}).
 *
 * <h2>Beside that path</h2>
 *
 * <ul>
 *   <li>{@code LocalSubscriptions} numbers our queries, and {@code ResumeTokenTracker} keeps the resume token.
 *   <li>{@code BackfillScheduler} holds back the backfills of less urgent queries.
 *   <li>{@code Prebuilder} has the tables of a large backfill written before its commit, while local writes continue.
 *   <li>{@code ProgressiveApplier} commits a first backfill in batches before its CUT, if the app asks for that.
 *   <li>{@code ReceiveReconciliation} finds out what we lack of a query without a token. {@code AntiEntropy} repeats
 *       that daily.
 *   <li>{@code HeldResponder} and {@code EvictionReporter} tell the sender which documents we hold, and which we no
 *       longer hold.
 *   <li>{@code LazyPush} asks for digests instead of changes while another peer delivers the changes first.
 *   <li>{@code IncomingSetAside} reports the documents that we refuse.
 * </ul>
 */
@NullMarked
package io.ibid.core.sync.receive;

import org.jspecify.annotations.NullMarked;
