import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.AttachmentsApi;
import org.openapitools.client.api.KeysApi;
import org.openapitools.client.api.LegacyApi;
import org.openapitools.client.api.StoreApi;
import org.openapitools.client.model.Attachment;
import org.openapitools.client.model.CountRequest;
import org.openapitools.client.model.Failure;
import org.openapitools.client.model.KeyRequest;
import org.openapitools.client.model.KeyRole;
import org.openapitools.client.model.Result;
import org.openapitools.client.model.Statement;

/** Uses the client that GeneratedClientTest generates. The arguments are a server's URL and its operator key. */
public final class UseClient {
    public static void main(String[] args) throws Exception {
        ApiClient operator = client(args[0], args[1]);
        useStatements(operator);
        useKeys(operator, args[0]);
        useAttachments(operator);
        CountRequest all = new CountRequest().collection("orders").query("true");
        System.out.println(
                "legacy count: " + new LegacyApi(operator).count(all, null).getCount());
    }

    private static ApiClient client(String url, String key) {
        ApiClient client = new ApiClient();
        client.updateBaseUri(url);
        return client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + key));
    }

    private static void useStatements(ApiClient client) throws Exception {
        Map<String, Object> order = new HashMap<>(Map.of("_id", Map.of("shop", "north", "number", 17), "price", 2.5));
        order.put("tags", List.of("a", 1, true));
        StoreApi store = new StoreApi(client);
        Result inserted = store.execute(
                new Statement()
                        .statement("INSERT INTO orders DOCUMENTS (:order)")
                        .args(Map.of("order", order)),
                null,
                null);
        System.out.println("inserted: " + inserted.getMutatedDocumentIds());
        Statement select = new Statement().statement("SELECT NULL AS note, price, tags FROM orders");
        System.out.println("selected: "
                + store.execute(select, inserted.getCommitId(), null).getItems());
        System.out.println("invalid statement: " + execute(client, "SELECT * FORM orders"));
    }

    private static void useKeys(ApiClient operator, String url) throws Exception {
        KeysApi keys = new KeysApi(operator);
        ApiClient reader = client(
                url,
                keys.createKey(new KeyRequest().name("reports").role(KeyRole.READ))
                        .getKey());
        System.out.println("keys: "
                + keys.listKeys().getKeys().stream()
                        .map(key -> key.getName() + " " + key.getRole())
                        .toList());
        System.out.println("read with the key: " + execute(reader, "SELECT COUNT(*) AS n FROM orders"));
        System.out.println("write with the key: " + execute(reader, "DELETE FROM orders WHERE true"));
        keys.revokeKey("reports");
        System.out.println("read with the revoked key: " + execute(reader, "SELECT * FROM orders"));
    }

    private static void useAttachments(ApiClient client) throws Exception {
        byte[] content = new byte[300_000];
        new Random(1).nextBytes(content);
        AttachmentsApi attachments = new AttachmentsApi(client);
        Attachment uploaded = attachments.uploadAttachment(
                Files.write(Path.of("upload.bin"), content).toFile());
        System.out.println("uploaded: " + uploaded.getLen() + " bytes");
        byte[] whole = take(attachments.downloadAttachment(uploaded.getId(), null, null, null));
        System.out.println("download is equal: " + Arrays.equals(whole, content));
        byte[] range = take(attachments.downloadAttachment(uploaded.getId(), "bytes=10-19", null, null));
        System.out.println("range is equal: " + Arrays.equals(range, Arrays.copyOfRange(content, 10, 20)));
    }

    /** The client saves each download in a temporary file. */
    private static byte[] take(File download) throws Exception {
        byte[] content = Files.readAllBytes(download.toPath());
        Files.delete(download.toPath());
        return content;
    }

    /** The rows, or the status and code of the failure. */
    private static String execute(ApiClient client, String statement) throws Exception {
        try {
            return new StoreApi(client)
                    .execute(new Statement().statement(statement), null, null)
                    .getItems()
                    .toString();
        } catch (ApiException e) {
            return e.getCode() + " "
                    + client.getObjectMapper()
                            .readValue(e.getResponseBody(), Failure.class)
                            .getError()
                            .getCode();
        }
    }
}
