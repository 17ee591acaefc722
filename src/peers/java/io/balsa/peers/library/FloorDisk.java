package io.balsa.peers.library;

import io.balsa.peers.run.Place;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Writes all batches that have queued up with one sync, and answers. Its file is filled first, as a segment is. */
final class FloorDisk {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int FILE_BYTES = 64 << 20;

    private final Place place;
    private final ActorRef<Floor.Message> sender;
    private final FileChannel file;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private long position;
    private long last;

    FloorDisk(Place place, ActorRef<Floor.Message> sender) throws IOException {
        this.place = place;
        this.sender = sender;
        this.file = FileChannel.open(Files.createFile(place.folder().resolve("log")), StandardOpenOption.WRITE);
        while (position < FILE_BYTES) {
            buffer.position(BUFFER_BYTES / 4);
            write();
        }
        file.force(true);
    }

    Behavior<Floor.Message> receive(ActorContext<Floor.Message> context, Floor.Message message) throws IOException {
        if (message instanceof Floor.Batch batch) {
            if (buffer.position() == 0) {
                context.getSelf().tell(Floor.Signal.FLUSH);
            } else if (buffer.remaining() < batch.commands().length) {
                write();
            }
            buffer.put(batch.commands());
            last = batch.number();
        } else {
            write();
            file.force(false);
            sender.tell(new Floor.Synced(place.number(), last));
        }
        return Behaviors.same();
    }

    private void write() throws IOException {
        position = position + buffer.flip().remaining() > FILE_BYTES ? 0 : position;
        while (buffer.hasRemaining()) {
            position += file.write(buffer, position);
        }
        buffer.clear();
    }
}
