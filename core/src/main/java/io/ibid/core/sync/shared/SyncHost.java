package io.ibid.core.sync.shared;

import io.ibid.core.env.Env;
import io.ibid.core.error.Ablation;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Writer;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.RoutingFields;
import io.ibid.core.sync.peer.ScopedAccess;
import io.ibid.core.sync.peer.TombstoneTtl;
import java.util.List;

/** What the directions of a session need of the database around it. Loop only. */
public interface SyncHost {

    SyncConfig config();

    Env env();

    Ablation ablation();

    ScopedAccess access();

    /** The newest durable state; the caller closes it. */
    Published published();

    Writer writer();

    /** How long tombstones are kept here. */
    TombstoneTtl tombstones();

    Scratch scratch();

    /** What is known of downloads beyond this session. */
    BackfillRegistry downloads();

    /** Where this store's changes have arrived. */
    Deliveries deliveries();

    /** What this database wants of a partner now. */
    List<SubscriptionQuery> wantedOf(RemotePeer partner);

    /** By which fields documents are selected, here and elsewhere. */
    RoutingFields routing();

    /** Something that the status rows show has changed. */
    void changed();

    /**
     * The partner has everything up to this commit of ours.
     *
     * @param delivered whether it also has what it may have up to there, or will be asked about it when it resumes
     */
    void acknowledged(RemotePeer partner, long commit, boolean delivered);

    /** What does not sync with the remote peer. */
    SetAsideLedger setAside(RemotePeer partner);

    /** Something went wrong with the partner that does not end the session; its row says so. */
    void blamed(RemotePeer partner, String what);

    /** What is known of supplying beyond this session. */
    Supplies supplies();

    /** Another history goes by the id of our store. */
    void forked(String why);
}
