package io.balsa.platform;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;

/** Refuses a {@code balsa-client} of another version that hides the client's classes in this jar (decision 43). */
@InternalApi
public final class JarVersions {
    private JarVersions() {}

    /** @throws IllegalStateException naming both versions */
    public static void requireEqual() {
        Package client = NodeId.class.getPackage();
        Package core = JarVersions.class.getPackage();
        // A folder of classes has no title, and the single jar of a program has its own.
        if ("Balsa client".equals(client.getImplementationTitle())
                && "Balsa core".equals(core.getImplementationTitle())
                && !client.getImplementationVersion().equals(core.getImplementationVersion())) {
            throw new IllegalStateException("the class path has two versions of Balsa: balsa-client "
                    + client.getImplementationVersion() + ", and balsa-core " + core.getImplementationVersion()
                    + ". Give all artifacts of io.balsa one version, for example by importing io.balsa:balsa-bom;"
                    + " mvn dependency:tree shows which library brings the other one");
        }
    }
}
