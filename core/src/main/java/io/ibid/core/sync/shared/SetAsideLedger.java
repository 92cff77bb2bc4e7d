package io.ibid.core.sync.shared;

import io.ibid.core.sync.peer.MisdatedDocuments;
import io.ibid.core.sync.peer.PeerProgress;
import io.ibid.core.sync.peer.SetAside;
import io.ibid.core.sync.wire.Message;
import java.util.List;

/** The former view of {@link PeerProgress}, for the callers that have not moved to it yet. */
public record SetAsideLedger(PeerProgress progress, MisdatedDocuments misdated) {
    public SetAside current() {
        return progress.setAside();
    }

    public void update(SetAside next) {
        progress.setSetAside(next);
    }

    public void save() {
        progress.save();
    }

    public long acknowledged() {
        return progress.acknowledged();
    }

    public long lastReport() {
        return progress.lastReport();
    }

    public void setLastReport(long report) {
        progress.setLastReport(report);
    }

    public void refusedAsMisdated(List<Message.Refusal> refusals) {
        misdated.onRefused(refusals);
    }
}
