package io.ibid.examples.android

import com.fasterxml.jackson.annotation.JsonProperty
import io.ibid.DittoAttachment
import io.ibid.kotlin.Ditto
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.withContext
import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable

class PhotoBean(@get:JsonProperty("_id") val name: String, val image: DittoAttachment)

@Serializable
sealed interface Payment

@Serializable
@SerialName("cash")
class Cash(val cents: Int) : Payment

/**
 * Uses features that depend on a keep rule and are not part of the example: Jackson, a class that Ibid loads by name,
 * and a sealed supertype.
 */
suspend fun useReflection(ditto: Ditto) = withContext(Dispatchers.IO) {
    val image = ditto.javaInstance.store.newAttachment("meow".byteInputStream(), emptyMap<String, String>())
    val arguments = mapOf("photo" to PhotoBean("cat", image))
    ditto.javaInstance.store.execute("INSERT INTO COLLECTION photos (image ATTACHMENT) DOCUMENTS (:photo)", arguments).close()
    val token = ditto.store.execute("SELECT * FROM COLLECTION photos (image ATTACHMENT) WHERE _id = 'cat'") {
        it.items.single().value["image"].attachmentToken
    }
    check(ditto.store.fetchAttachment(token).asCompleted()?.attachment?.getData()?.decodeToString() == "meow")

    ditto.store.execute("INSERT INTO payments DOCUMENTS (:payment)", mapOf("payment" to Cash(250)))
    check(ditto.store.execute("SELECT * FROM payments") { it.items.single().value["type"].string } == "cash")
}
