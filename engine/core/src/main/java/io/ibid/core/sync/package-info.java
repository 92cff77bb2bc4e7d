/**
 * Replicates documents between peers. This page explains the protocol; docs/internals/sync.md specifies its rules, and
 * docs/internals/wire.md its bytes.
 *
 * <h2>Assumptions</h2>
 *
 * <ul>
 *   <li>A <em>link</em> delivers frames once and in order, and may break at any moment. One <em>session</em> runs on
 *       each link.
 *   <li>Documents are CRDTs, so applying a change twice or through two paths is harmless.
 *   <li>Each store numbers its own commits, including those that apply remote changes. Its change index lists each
 *       document once, under its latest commit. So a sender needs no queue for a remote peer: it scans the index from
 *       that peer's position.
 *   <li>A peer may crash, be restored from a backup, have a wrong clock or break the protocol. That may end its own
 *       session, but no other.
 * </ul>
 *
 * <h2>Message flow</h2>
 *
 * <p>Both peers start with the <em>handshake</em>: each sends HELLO without waiting for the other. From then on a
 * session has two independent directions, and each peer is the <em>sender</em> of one and the <em>receiver</em> of the
 * other. In each direction:
 *
 * <ol>
 *   <li>The receiver sends its subscriptions (SUBS) and its <em>resume token</em> (RESUME). The token states that the
 *       receiver has all that certain queries selected at one commit of the sender.
 *   <li>The sender answers with RESUME_OK. Queries that the token covers continue on the live <em>lane</em>. The others
 *       get a <em>backfill</em> on a lane of its own, so that they do not delay live changes. If the receiver already
 *       has documents for them, the peers first find the difference by set reconciliation (RECON).
 *   <li>The sender streams deltas in CHUNKs, within the CREDIT that the receiver grants. The receiver stages them.
 *   <li>When the sender has caught up with its commit N, it sends CUT N. All that came since the previous CUT is one
 *       <em>unit</em>.
 *   <li>The receiver applies the unit and the new token in one commit, and sends ACK N once that commit is durable. If
 *       a delta builds on a version that the receiver lacks, it applies nothing and answers NEED; the sender resends
 *       those documents and cuts again.
 * </ol>
 *
 * <p>Steps 3 to 5 repeat until the link breaks. The next session resumes from the token, and an interrupted transfer
 * from what the receiver has staged.
 *
 * <h2>Example</h2>
 *
 * <p>A device last synced {@code cars} at the server's commit 40. Since then the server has changed car A in commits 41
 * and 43, and a boat in commit 42. Only the direction from the server to the device is shown.
 *
 * <pre>
 * device (receiver)                              server (sender)
 *   HELLO                                 &lt;-&gt;    HELLO
 *   SUBS    query 1: SELECT * FROM cars   --&gt;
 *   RESUME  commit 40, covers query 1     --&gt;
 *                                         &lt;--    RESUME_OK  lane 0, from commit 40
 *                                         &lt;--    CHUNK      car A, once; not the boat
 *                                         &lt;--    CUT 43
 *   commits car A with token 43, fsyncs
 *   ACK 43                                --&gt;    shows commit 43 as synced
 * </pre>
 *
 * <p>If the link breaks before the device commits, its token is still 40 and the unit is sent again. If only the ACK is
 * lost, the next RESUME states 43.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>Senders read published snapshots only, so nothing is sent that a power cut could take back.
 *   <li>A token is never ahead of the data on disk, and an ACK is sent only for a durable unit.
 *   <li>Readers see all of a unit or none of it. Only a progressive initial sync shows a backfill before its CUT.
 * </ul>
 *
 * <h2>Code</h2>
 *
 * <p>{@link io.ibid.core.sync.SyncEngine} is the entry point. Each subpackage uses only those after it in this list:
 *
 * <ul>
 *   <li>{@code connection}: dialing, backoff, and which sessions exist
 *   <li>{@code status}: the system collections that show the state of sync
 *   <li>{@code session}: the handshake, keepalive and message dispatch of one link
 *   <li>{@code receive}, {@code send}: the two directions
 *   <li>{@code context}: what the two directions are given
 *   <li>{@code progress}: resume tokens, and what each remote peer has acknowledged
 *   <li>{@code setaside}: documents that do not sync with a remote peer
 *   <li>{@code subscription}: our queries, and those of remote peers
 *   <li>{@code peer}: the identity and permissions of a remote peer
 *   <li>{@code wire}: messages and their encoding, and how to add a message type
 *   <li>{@code reconcile}: set reconciliation
 * </ul>
 *
 * <p>Everything runs on the database's loop and performs effects through {@code env}. Long scans are offloaded, and the
 * holder of the write lock applies units.
 */
@NullMarked
package io.ibid.core.sync;

import org.jspecify.annotations.NullMarked;
