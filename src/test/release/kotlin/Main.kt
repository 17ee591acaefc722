import com.typesafe.config.ConfigFactory
import io.balsa.Raft
import io.balsa.coordination.Coordination
import io.balsa.kv.KeyValueMachine
import io.balsa.machine.NamedMachines
import io.balsa.typed.Command
import io.balsa.typed.Effect
import io.balsa.typed.Handlers
import io.balsa.typed.Query
import io.balsa.typed.TypedClient
import io.balsa.typed.TypedMachine

sealed interface Outcome

data object Paid : Outcome

@JvmRecord
data class Lacks(val amount: Long) : Outcome

@JvmRecord
data class Withdraw(val account: String, val amount: Long) : Command<Outcome>

@JvmRecord
data class Balance(val account: String) : Query<Long>

@JvmRecord
data class Accounts(val balances: Map<String, Long>)

class Bank : TypedMachine<Accounts>() {
    override fun emptyState() = Accounts(mapOf("ann" to 600L))

    override fun handlers(): Handlers<Accounts> = newHandlers()
        .onCommand(Withdraw::class.java) { state, request -> withdraw(state, request) }
        .onQuery(Balance::class.java) { state, query -> state.balances[query.account] ?: 0L }

    private fun withdraw(state: Accounts, request: Withdraw): Effect<Accounts, Outcome> {
        val left = (state.balances[request.account] ?: 0L) - request.amount
        val next = Accounts(state.balances + (request.account to left))
        return if (left < 0) Effect.reply(Lacks(-left)) else Effect.persist(next).thenReply(Paid)
    }
}

/** Runs a node with a typed machine and the key-value store. */
fun main() {
    Raft.start(ConfigFactory.load(), NamedMachines.of(KeyValueMachine()).with("bank", Bank())).use { raft ->
        val bank = TypedClient.of(raft.machine("bank"))
        val paid = bank.submit(Withdraw("ann", 1)).toCompletableFuture().join() === Paid
        val left = bank.read(Balance("ann")).toCompletableFuture().join()
        val visit = Coordination.of(raft).use { it.counter("visits").increment() }
        println("paid $paid, ann has $left, visit $visit")
    }
}
