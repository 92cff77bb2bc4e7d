package io.ibid.core.sync.session;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.env.Env;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.RemoteRights;
import io.ibid.core.sync.send.SetsPublisher;

/** The rights of a device that follows its sets. They are always the full ones, and no change ends the session. Loop only. */
final class FollowedRights implements SetGate.Policy {
    private final Session session;
    private final RemoteRights rights;
    private final RemotePeer remote;
    private final SetsPublisher publisher;

    /** The peer's grant keeps only the rules, so that it stays the same from session to session. */
    FollowedRights(Session session, Env env, RemotePeer peer, FilledSets initial) {
        this.session = session;
        this.rights = new RemoteRights(initial.full());
        this.remote = peer.with(peer.grant().withPermissions(initial.full().withMembers(SetMembers.EMPTY)))
                .with(rights);
        this.publisher = new SetsPublisher(env, session, remote, initial);
    }

    @Override
    public RemotePeer remote() {
        return remote;
    }

    @Override
    public SetsPublisher publisher() {
        return publisher;
    }

    @Override
    public void onPublished(FilledSets sets) {
        Permissions before = rights.present();
        publisher.changeTo(sets);
        rights.setCredential(sets::permissions);
        session.onRemoteRightsChanged();
        retryIfWiderThan(before);
    }

    @Override
    public boolean tryApplyAtHead(FilledSets sets) {
        rights.setAtHead(sets.full());
        return true;
    }

    /** The unit itself, or a commit of the same fsync, may have granted what the unit lacked. */
    @Override
    public void onDecided() {
        retryIfWiderThan(rights.atHead());
    }

    private void retryIfWiderThan(Permissions before) {
        Permissions now = rights.present();
        if (session.isOpen() && !now.members().minus(before.members()).isEmpty()) {
            session.receiver().retryForbidden(key -> now.mayWrite(key.collection(), key.id()));
        }
    }

    @Override
    public boolean tryRenew(Membership membership) {
        return membership.template().withSetParameters().equals(remote.grant().permissions());
    }
}
