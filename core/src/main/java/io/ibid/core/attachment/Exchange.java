package io.ibid.core.attachment;

import io.ibid.core.env.Channel;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.MalformedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is said on the channel of attachments with one neighbour: its wishes go to {@link Serving}, its gifts to {@link Fetches}. Loop only. */
public final class Exchange implements Channel {
    private final Neighbour neighbour;
    private final Fetches fetches;
    private final Inventory inventory;
    /** Most neighbours never ask for anything. */
    private @Nullable Serving serving;

    private long lastDataMs = Long.MIN_VALUE;

    Exchange(Neighbour neighbour, Fetches fetches, Inventory inventory) {
        this.neighbour = neighbour;
        this.fetches = fetches;
        this.inventory = inventory;
    }

    private Serving serving() {
        Serving now = serving;
        if (now == null) {
            now = new Serving(neighbour, fetches, inventory);
            serving = now;
        }
        return now;
    }

    String name() {
        return neighbour.name();
    }

    void send(BlobMessage message) {
        neighbour.send(BlobCodec.frame(message));
    }

    void blame(String what) {
        neighbour.blame(what);
    }

    /** A frame has come. Throws {@link MalformedException} when the partner must not have sent it. */
    @Override
    public void received(byte[] frame) {
        List<BlobMessage> messages = BlobCodec.messages(frame);
        for (BlobMessage message : messages) {
            switch (message) {
                case BlobMessage.Want want -> serving().on(want);
                case BlobMessage.Drop drop -> serving().on(drop);
                case BlobMessage.AskHashes ask -> serving().on(ask);
                case BlobMessage.Ask ask -> serving().on(ask);
                case BlobMessage.None none -> fetches.on(this, none);
                case BlobMessage.Have have -> fetches.on(this, have);
                case BlobMessage.Hashes hashes -> receiveData(hashes);
                case BlobMessage.Data data -> receiveData(data);
            }
        }
    }

    private void receiveData(BlobMessage message) {
        lastDataMs = fetches.now();
        fetches.on(this, message);
    }

    /** When the neighbour last sent hashes or a piece of any attachment. */
    long lastDataMs() {
        return lastDataMs;
    }

    /** Everything that was queued for the neighbour has left. */
    @Override
    public void drained() {
        if (serving != null) {
            serving.drained();
        }
    }

    /** The link is gone; last call. */
    @Override
    public void closed() {
        if (serving != null) {
            serving.close();
        }
        fetches.left(this);
    }

    /** What is here of the content has changed: the neighbour is told, if it wants it. */
    void tell(AttachmentId id) {
        if (serving != null) {
            serving.tell(id);
        }
    }

    /** How many hops further the neighbour wants the content to be looked for; negative when it does not want it. */
    int wantedTtl(AttachmentId id) {
        return serving == null ? -1 : serving.wantedTtl(id);
    }

    void forgetOldWants() {
        if (serving != null) {
            serving.forgetOldWants();
        }
    }
}
