import Dispatch
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import Member

@Suite struct BatchWorkerTests {
  @Test func `jobs that come during a batch form the next one, and a stop waits for them`() {
    let batches = Mutex<[[Int]]>([])
    let (begun, proceed) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
    let worker = BatchWorker<Int>(name: "test") { jobs in
      if jobs == [1] {
        begun.signal()
        proceed.wait()
      }
      batches.withLock { $0.append(jobs) }
      return nil
    }

    worker.submit(1)
    begun.wait()
    for job in [2, 3] { worker.submit(job) }
    proceed.signal()
    for _ in 0..<2 { worker.stop() }

    #expect(batches.withLock { $0 } == [[1], [2, 3]])
  }

  @Test(arguments: [false, true])
  func `a job ends only a pause that allows it, and a stop ends any`(endsWithJob: Bool) async throws {
    let batches = Mutex<[[Int]]>([])
    let worker = BatchWorker<Int>(name: "test") { jobs in
      batches.withLock { $0.append(jobs) }
      return WorkerPause(milliseconds: 3_600_999, endsWithJob: endsWithJob)
    }

    for job in 1...3 {
      worker.submit(job)
      try await eventually { batches.withLock { $0.count } >= (endsWithJob ? job : 1) }
      try await Task.sleep(for: .milliseconds(20))
    }
    worker.stop()

    #expect(batches.withLock { $0 } == (endsWithJob ? [[1], [2], [3], []] : [[1], [2, 3]]))
  }

  @Test func `a job that is waiting already does not shorten a pause`() async throws {
    let calls = Mutex<[ContinuousClock.Instant]>([])
    let hasBegun = Mutex(false)
    let proceed = DispatchSemaphore(value: 0)
    let worker = BatchWorker<Int>(name: "test") { jobs in
      if jobs == [1] {
        hasBegun.withLock { $0 = true }
        proceed.wait()
      }
      calls.withLock { $0.append(.now) }
      return jobs == [1] ? WorkerPause(milliseconds: 50, endsWithJob: false) : nil
    }
    defer { worker.stop() }

    worker.submit(1)
    try await eventually { hasBegun.withLock { $0 } }
    worker.submit(2)
    proceed.signal()
    try await eventually { calls.withLock { $0.count } == 2 }

    #expect(calls.withLock { $0[1] - $0[0] } >= .milliseconds(50))
  }

  @Test func `a pause ends by itself, and not early`() async throws {
    let calls = Mutex<[ContinuousClock.Instant]>([])
    let worker = BatchWorker<Int>(name: "test") { jobs in
      calls.withLock { $0.append(.now) }
      return jobs.isEmpty ? nil : WorkerPause(milliseconds: 50)
    }
    defer { worker.stop() }

    worker.submit(1)
    try await eventually { calls.withLock { $0.count } == 2 }

    #expect(calls.withLock { $0[1] - $0[0] } >= .milliseconds(50))
  }

  @Test func `a thread has its name, and a stack for signals`() {
    let seen = Mutex<(name: String?, stack: Int)>((nil, 0))
    let leaked = Mutex<[String]>([])
    let thread = PosixThread(name: "named")

    thread.start {
      var stack = stack_t()
      sigaltstack(nil, &stack)
      let task = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/thread-self")
      leaked.withLock { $0 = openFiles(in: "/proc/\(task ?? "")") }
      seen.withLock {
        $0 = (try? String(contentsOfFile: "/proc/thread-self/comm", encoding: .utf8), stack.ss_size)
      }
    }
    thread.join()

    #expect(seen.withLock { $0 == ("named\n", 64 << 10) })
    #expect(leaked.withLock { $0 } == [])
  }

  @Test func `a second join does not wait for a later thread that has the same handle`() {
    let (first, second) = (PosixThread(name: "first"), PosixThread(name: "second"))
    let proceed = DispatchSemaphore(value: 0)
    let wasSignaled = Mutex(false)
    first.start {}
    first.join()
    second.start { wasSignaled.withLock { $0 = proceed.wait(timeout: .now() + 60) == .success } }

    first.join()
    proceed.signal()
    second.join()

    #expect(wasSignaled.withLock { $0 })
  }

  @Test func `a lock admits one thread at a time`() {
    let lock = ConditionLock()
    let count = Mutex(0)
    let threads = (0..<4).map { _ in PosixThread(name: "test") }

    for thread in threads {
      thread.start {
        for _ in 0..<10 {
          lock.withLock {
            let seen = count.withLock { $0 }
            sched_yield()
            count.withLock { $0 = seen + 1 }
          }
        }
      }
    }
    for thread in threads { thread.join() }

    #expect(count.withLock { $0 } == 40)
  }
}
