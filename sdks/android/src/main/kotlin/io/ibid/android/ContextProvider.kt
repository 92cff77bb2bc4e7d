package io.ibid.android

import android.content.ContentProvider
import android.content.ContentValues
import android.database.Cursor
import android.net.Uri

/**
 * Passes the app's Context to Ibid, since Android creates providers before `Application.onCreate`. It serves no
 * content.
 */
class ContextProvider : ContentProvider() {
    override fun onCreate(): Boolean {
        AndroidHost.install(checkNotNull(context))
        return true
    }

    override fun query(uri: Uri, columns: Array<String>?, selection: String?, arguments: Array<String>?, order: String?): Cursor? = null

    override fun getType(uri: Uri): String? = null

    override fun insert(uri: Uri, values: ContentValues?): Uri? = null

    override fun delete(uri: Uri, selection: String?, arguments: Array<String>?) = 0

    override fun update(uri: Uri, values: ContentValues?, selection: String?, arguments: Array<String>?) = 0
}
