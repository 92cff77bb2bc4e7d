package io.ibid.runtime.encryption;

/** Attachment files that are stored as they are given. {@link SealedBlobs} encrypts on top of them. */
public interface BlobFiles extends FolderBlobs {
    @Override
    NewFile append();

    /** Returns the name by which an error refers to a finished file. */
    String describe(String name);

    /** A new file whose header can be written last. */
    interface NewFile extends Writing {
        void writeAt(long position, byte[] bytes, int offset, int length);
    }
}
