package io.ibid.cli.shell;

import io.ibid.cli.results.OutputFormat;
import java.io.PrintWriter;

/** The output of a session: a terminal, or streams that are read later. */
interface Screen {

    PrintWriter out();

    /**
     * Returns the stream for errors and warnings. On a terminal it is the same as {@link #out()}, so that they appear
     * below their statement's output.
     */
    PrintWriter err();

    /** Returns the current width of the terminal, or {@link Integer#MAX_VALUE} if lines have no limit. */
    int columns();

    /** Returns whether a user is watching, and can respond. */
    boolean isInteractive();

    void error(String sentence);

    /** Opens a view of a changing result. The previous content of the screen returns when the view is closed. */
    LiveView live(String title, OutputFormat format);

    /** Shows a result that changes. */
    interface LiveView extends AutoCloseable {

        /** Shows a new state. Any thread may call this, one at a time. */
        void show(LiveTable state);

        /** Shows why there is no new state. */
        void fail(String sentence);

        /** Waits until the view is ended. */
        void await() throws InterruptedException;

        /** Ends {@link #await()}. Any thread may call this. */
        void end();

        @Override
        void close();
    }
}
