/**
 * The messages of a session and their encoding, which docs/internals/wire.md specifies.
 *
 * <p>Each session has a {@link io.ibid.core.sync.wire.FrameWriter} and a {@link io.ibid.core.sync.wire.FrameReader}.
 * Both keep dictionaries, which stay in step with the remote peer's because a link delivers every frame once and in
 * order. The reader accepts any bytes: it returns messages or throws {@link io.ibid.core.sync.wire.ProtocolException},
 * and checks sizes before it allocates. This package knows nothing of phases, stores or time. Loop only.
 *
 * <h2>Adding a message type</h2>
 *
 * <ol>
 *   <li>Add a record to {@link io.ibid.core.sync.wire.Message} and a number to {@code MessageType}. Use a number above
 *       128 and make the body one blob without dictionaries, so that older peers can skip it.
 *   <li>Encode it in {@code FrameWriter.add}, decode it in {@code FrameReader.read}, and route it in
 *       {@code Session.dispatch}. The compiler reports each of these switches until it has the new case.
 *   <li>Add a capability bit to {@code Message.Hello}, announce it in {@code Handshake}, and send the message only if
 *       {@code RemotePeer} has the bit.
 *   <li>Add a sample to the tests' {@code SampleMessages} and its bytes to {@code frames-1.txt}. Describe the message
 *       and the capability in docs/internals/wire.md, and its rules in docs/internals/sync.md.
 * </ol>
 *
 * <p>REFUSED and {@code SetAsideCodec} are an example.
 */
@NullMarked
package io.ibid.core.sync.wire;

import org.jspecify.annotations.NullMarked;
