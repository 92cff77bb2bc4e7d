package io.ibid.kotlin

import android.content.Context
import io.ibid.android.AndroidHost

/** Gives Ibid a Context where Android does not run the library's provider: in an app's second process, in a plugin, or in a unit test. */
object DittoInitializer {
    /** Call it in `Application.onCreate`, before any other use of Ibid. Further calls do nothing. */
    @JvmStatic
    fun initialize(context: Context) {
        AndroidHost.install(context)
    }
}
