// database/sql with its pool, on lib/pq or go-sql-driver/mysql. The load and the journal are as in lanes.py.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strings"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"
)

var first = os.Getenv("SQL")

func request(db *sql.DB, lane int, number int) error {
	tx, err := db.BeginTx(context.Background(), &sql.TxOptions{ReadOnly: strings.HasPrefix(first, "SELECT")})
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err = tx.Exec(first, fmt.Sprintf("%s-%d-%d", os.Getenv("NAME"), lane, number)); err != nil {
		return err
	}
	fmt.Println(time.Now().UnixMilli(), "inside", lane, number)
	if _, err = tx.Exec(os.Getenv("WORK")); err != nil {
		return err
	}
	return tx.Commit()
}

func loop(db *sql.DB, lane int) {
	time.Sleep(time.Duration(lane) * 40 * time.Millisecond)
	for number := 0; ; number++ {
		fmt.Println(time.Now().UnixMilli(), "begin", lane, number)
		if err := request(db, lane, number); err != nil {
			fmt.Println(time.Now().UnixMilli(), "error", lane, number, err)
		} else {
			fmt.Println(time.Now().UnixMilli(), "ok", lane, number)
		}
		pause := int64(125)
		if lane >= 3 {
			pause = 4000 - time.Now().UnixMilli()%4000
		}
		time.Sleep(time.Duration(pause) * time.Millisecond)
	}
}

func main() {
	driver, source, timeouts := "mysql", "app:app@tcp($HOST:$PORT)/app", "?timeout=2s&readTimeout=5s&writeTimeout=5s"
	if os.Getenv("KIND") == "pgsql" {
		driver, source, timeouts = "postgres", "postgres://app:app@$HOST:$PORT/app?sslmode=disable", "&connect_timeout=2"
		first = strings.Replace(first, "?", "$1", 1)
	}
	if os.Getenv("VARIANT") == "timeouts" {
		source += timeouts
	}
	db, err := sql.Open(driver, os.ExpandEnv(source))
	if err != nil {
		panic(err)
	}
	if os.Getenv("VARIANT") == "checked" {
		db.SetMaxIdleConns(0)
	}
	for lane := 1; lane < 6; lane++ {
		go loop(db, lane)
	}
	loop(db, 0)
}
