package io.ibid.core.mesh;

import static io.ibid.core.mesh.PresenceCodecTest.RECORD;
import static io.ibid.core.mesh.PresenceCodecTest.frame;
import static io.ibid.core.mesh.PresenceCodecTest.known;
import static io.ibid.core.mesh.PresenceCodecTest.signed;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rights;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.testkit.FuzzTarget;
import java.util.List;

/** The frames of the channel of presence. */
class PresenceFrameJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        Permissions north = Permissions.parse("{\"read\":{\"queriesByCollection\":{\"c\":[\"_id.shop == 'north'\"]}}}");
        Attestation login = Attestation.of(
                new Grant("ann", north, Value.Struct.EMPTY, false, 5, 6),
                signed(RECORD).signature());
        PeerDetails details = new PeerDetails(7, SubscriptionSummary.NONE, login, true).withRights(Rights.of(north));
        PeerRecord detailed = new PeerRecord(
                RECORD.owner(), RECORD.version(), RECORD.description(), true, RECORD.connections(), details);
        return List.of(
                frame(known()),
                frame(new PresenceMessage.News(signed(RECORD))),
                frame(known(), new PresenceMessage.News(signed(detailed))));
    }

    @Override
    public boolean accepts(byte[] input) {
        try {
            PresenceCodecTest.messages(input);
            return true;
        } catch (MalformedException rejected) {
            return false;
        }
    }
}
