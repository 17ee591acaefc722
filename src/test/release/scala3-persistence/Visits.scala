import com.typesafe.config.ConfigFactory
import io.balsa.persistence.{BalsaReadJournal, BalsaScalaReadJournal}
import org.apache.pekko.actor.{ActorSystem, Props}
import org.apache.pekko.persistence.PersistentActor
import org.apache.pekko.persistence.query.{NoOffset, PersistenceQuery}
import org.apache.pekko.stream.scaladsl.Sink
import scala.concurrent.Await
import scala.concurrent.duration.*

class Page extends PersistentActor:
  def persistenceId = "page|home"
  def receiveRecover = PartialFunction.empty
  def receiveCommand = { case visitor: String => persist(visitor)(_ => ()) }

@main def visits(): Unit =
  val config = ConfigFactory.load(ConfigFactory.parseString("""include "balsa-persistence""""))
  given system: ActorSystem = ActorSystem("shop", config)
  try
    system.actorOf(Props(Page())) ! "ann"
    val journal = PersistenceQuery(system).readJournalFor[BalsaScalaReadJournal](BalsaReadJournal.IDENTIFIER)
    val slices = journal.sliceRanges(1).head
    val events = journal.eventsBySlices[String]("page", slices.min, slices.max, NoOffset)
    val first = Await.result(events.runWith(Sink.head), 2.minutes)
    println(s"visit ${first.sequenceNr} by ${first.event}")
  finally system.terminate()
