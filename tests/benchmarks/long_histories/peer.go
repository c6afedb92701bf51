// Check a register's history with Porcupine. Each row of the input is [is a write, value, call, return].
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/anishathalye/porcupine"
)

func processorSeconds() float64 {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

func main() {
	var rows [][4]int64
	if err := json.NewDecoder(os.Stdin).Decode(&rows); err != nil {
		panic(err)
	}
	var operations []porcupine.Operation
	for _, row := range rows {
		operations = append(operations, porcupine.Operation{Input: row, Call: row[2], Return: row[3]})
	}
	register := porcupine.Model{
		Init: func() interface{} { return int64(-1) },
		Step: func(state, input, _ interface{}) (bool, interface{}) {
			row := input.([4]int64)
			return row[0] == 1 || state == row[1], row[1]
		},
	}
	began := processorSeconds()
	verdict := porcupine.CheckOperationsTimeout(register, operations, 5*time.Second)
	fmt.Printf("%s after %.3f s\n", verdict, processorSeconds()-began)
}
