package main

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

// What a client asked for.
type input struct {
	Key  string
	Op   string
	Args []int64
}

// What the client got. Unknown means no answer: the call may have taken effect or not.
type output struct {
	Values  []int64
	Unknown bool
}

// Whether the client may have got these values.
func (out *output) is(values ...int64) bool {
	if out.Unknown {
		return true
	}
	if len(out.Values) != len(values) {
		return false
	}
	for at, value := range values {
		if out.Values[at] != value {
			return false
		}
	}
	return true
}

// Each model says what one process without faults would answer, one call after the other.
var models = map[string]porcupine.Model{
	"map":          modelOf(mapStep),
	"transactions": modelOf(bankStep),
	"lock":         modelOf(lockStep),
	"jobs":         modelOf(jobStep),
}

// One key of a map. It starts without a value, which reads as 0.
func mapStep(value int64, in *input, out *output) (bool, int64) {
	switch in.Op {
	case "get":
		return out.is(value), value
	case "put":
		return true, in.Args[0]
	case "compareAndSet":
		if value == in.Args[0] {
			return out.is(1), in.Args[1]
		}
		return out.is(0), value
	}
	panic("a map has no call " + in.Op)
}

// Four accounts, which start at 0 and may be overdrawn. Each transaction is one step.
func bankStep(balances [4]int64, in *input, out *output) (bool, [4]int64) {
	switch in.Op {
	case "audit":
		return out.is(balances[:]...), balances
	case "transfer":
		from, to, amount := in.Args[0], in.Args[1], in.Args[2]
		isRight := out.is(balances[from], balances[to])
		balances[from] -= amount
		balances[to] += amount
		return isRight, balances
	}
	panic("a bank has no call " + in.Op)
}

// A lock. Each holder has a higher token than the one before, and only the latest holder believes that it has the lock.
func lockStep(token int64, in *input, out *output) (bool, int64) {
	switch in.Op {
	case "acquire":
		return out.Values[0] > token, out.Values[0]
	case "use":
		return out.is(token), token
	}
	panic("a lock has no call " + in.Op)
}

type job struct{ isAdded, isFinished bool }

// One job. It is finished at most once. When the queue is empty, a job that was added has taken effect exactly once.
func jobStep(state job, in *input, out *output) (bool, job) {
	switch in.Op {
	case "add":
		return true, job{isAdded: true}
	case "finish":
		return state.isAdded && !state.isFinished, job{isAdded: true, isFinished: true}
	case "effects":
		if state.isAdded {
			return out.is(1), state
		}
		return out.is(0), state
	}
	panic("a job has no call " + in.Op)
}

// Makes a model for Porcupine that starts with the zero value of its state.
func modelOf[State comparable](step func(State, *input, *output) (bool, State)) porcupine.Model {
	return porcupine.Model{
		Init: func() any {
			var state State
			return state
		},
		Step: func(state, in, out any) (bool, any) {
			return step(state.(State), in.(*input), out.(*output))
		},
		DescribeOperation: func(in, out any) string {
			call := fmt.Sprint(in.(*input).Op, in.(*input).Args)
			if out.(*output).Unknown {
				return call + " -> unknown"
			}
			return fmt.Sprint(call, " -> ", out.(*output).Values)
		},
	}
}
