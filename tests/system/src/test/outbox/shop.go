// An application for OutboxCampaignIT, which describes its protocol: shop URL
package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"example.com/vez"
	_ "github.com/lib/pq"
)

const insert = "INSERT INTO vez_outbox (queue, tenant, type, payload, options) VALUES ($1, $2, $3, $4, $5)"

func order(database *sql.DB, number int) error {
	tenant := fmt.Sprint("go-", number%5)
	row, err := vez.NewMessage("orders", strconv.Itoa(number), vez.Tenant(tenant), vez.Lane("web")).OutboxRow()
	if err != nil {
		return err
	}
	tx, err := database.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err = tx.Exec("INSERT INTO orders VALUES ($1, $2)", tenant, number); err != nil {
		return err
	}
	if _, err = tx.Exec(insert, row.Queue, row.Tenant, row.Type, row.Payload, row.Options); err != nil || number%3 == 0 {
		return err
	}
	return tx.Commit()
}

func main() {
	database, err := sql.Open("postgres", os.Args[1]+"?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	for {
		var from, to int
		if _, err := fmt.Scanln(&from, &to); err != nil {
			return
		}
		for number := from; number < to; number++ {
			if err := order(database, number); err != nil {
				log.Print(err)
				for database.Ping() != nil {
					time.Sleep(100 * time.Millisecond)
				}
			}
		}
		fmt.Println("done")
	}
}
