package io.ibid.core.sync.progress;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.List;
import org.slf4j.Logger;

/**
 * Remembers across a restart under which write rights a server has acknowledged this device's commits. The
 * acknowledgement also passes the documents that those rights have withheld. Loop only.
 */
final class AcknowledgedRights {
    private static final Logger log = Logs.of(AcknowledgedRights.class);

    private static final String NAMESPACE = "sync";
    private static final String NAME = "acknowledged rights";

    private final Writer writer;
    private Value saved;

    AcknowledgedRights(Writer writer, Image opened) {
        this.writer = writer;
        Value stored = LocalStateTable.get(opened.snapshot(), NAMESPACE, NAME);
        this.saved = stored == null ? Value.TRUE : stored;
    }

    /** Returns the rights of the stored acknowledgements, or none if the store's rights have changed since. */
    Permissions ofStoredAcknowledgements(Image opened) {
        Permissions present = LoginTable.presentPermissions(opened);
        return digestOf(present).equals(saved) ? present : Permissions.NONE;
    }

    void save(Permissions rights) {
        Value digest = digestOf(rights);
        if (!digest.equals(saved)) {
            saved = digest;
            List<SidePut> puts = List.of(LocalStateTable.put(NAMESPACE, NAME, digest));
            writer.submit(head -> head.localState(puts), decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    log.debug("Storing the rights of an acknowledgement failed: {}", cause.getMessage());
                }
            });
        }
    }

    private static Value digestOf(Permissions rights) {
        if (rights.writesEverything()) {
            return Value.TRUE;
        }
        ByteWriter content = new ByteWriter();
        Cbor.write(content, rights.toValue());
        rights.members().hash().write(content);
        return Value.of(MerkleSet.Hash.of(content).low());
    }
}
