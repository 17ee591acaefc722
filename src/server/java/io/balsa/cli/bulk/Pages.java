package io.balsa.cli.bulk;

import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import java.util.function.Consumer;

/** Reads all pairs with a prefix, page by page. Each page is one moment of the store, but all together are not. */
final class Pages {
    private Pages() {}

    static void forEach(RemoteKeys keys, byte[] prefix, int maxValueBytes, Consumer<KvReply.Listing> action) {
        KvQuery.Scan scan = KvQuery.Scan.of(prefix);
        while (true) {
            KvReply.Listing page = keys.list(new KvQuery.ScanWithExpiry(scan, maxValueBytes));
            action.accept(page);
            if (page.next().isEmpty()) {
                return;
            }
            scan = scan.after(page.next().get());
        }
    }
}
