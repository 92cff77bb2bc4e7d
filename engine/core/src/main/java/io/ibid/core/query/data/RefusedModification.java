package io.ibid.core.query.data;

import io.ibid.core.error.IbidException;

/** Thrown if one of a document's modifications cannot be applied. It has the message of its cause. */
public final class RefusedModification extends IbidException {
    private static final long serialVersionUID = 1L;

    private final int index;

    /** @param index the position of the failed modification in the requested list */
    public RefusedModification(int index, IbidException cause) {
        super(cause.code(), String.valueOf(cause.getMessage()), cause);
        this.index = index;
    }

    public int index() {
        return index;
    }
}
