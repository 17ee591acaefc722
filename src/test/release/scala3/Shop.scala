import io.balsa.coordination.Coordination
import io.balsa.pekko.Balsa
import org.apache.pekko.actor.typed.ActorSystem
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import org.apache.pekko.coordination.lease.scaladsl.LeaseProvider
import scala.concurrent.Await
import scala.concurrent.duration.*
import scala.jdk.DurationConverters.*
import scala.util.Using

@main def shop(): Unit =
  val system = ActorSystem(Behaviors.empty, "shop")
  try
    val shared = Coordination.of(Balsa.get(system))
    Using.resource(shared.lock("invoice-42").acquire(1.minute.toJava)): lock =>
      println(s"locked with fence ${lock.fence}")

    val leases = LeaseProvider(system.classicSystem)
    for owner <- List("ann", "bob") do
      val granted = Await.result(leases.getLease("report", "raft.lease", owner).acquire(), 1.minute)
      println(s"$owner has the lease: $granted")
  finally system.terminate()
